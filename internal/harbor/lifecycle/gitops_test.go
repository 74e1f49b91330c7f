package lifecycle_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// commit is what Git says of a team, which has one resource of each of teamKinds.
type commit struct {
	namespace string
	removed   bool // Git has none of the resources.
	orphans   bool // They have deletionPolicy Orphan.
	adopts    bool // They have creationPolicy CreateOrAdopt.
	edits     bool // The Project has a changed setting.
}

// teamKinds returns the kinds of a team's resources, the Project first.
func teamKinds() []string {
	return []string{"Project", "ImmutableTagRule", "Label", "Member", "RetentionPolicy", "Robot"}
}

// fields returns what the commit adds to the sample spec of a kind.
func (c commit) fields(kindName string) string {
	var fields []string
	if c.orphans {
		fields = append(fields, orphan)
	}
	if c.adopts {
		fields = append(fields, adopting)
	}
	if kindName == "Project" {
		fields = append(fields, fmt.Sprintf("metadata: {prevent_vul: '%t'}", c.edits))
	}
	return strings.Join(fields, ", ")
}

// gitOpsTeam syncs commits as Flux does, which applies first, or as Argo CD does, which prunes first.
type gitOpsTeam struct {
	*world

	random      *rand.Rand
	prunesFirst bool
}

// newTeam returns a team without resources. The seed decides the order of reconciles.
func newTeam(t *testing.T, seed uint64, prunesFirst bool) *gitOpsTeam {
	t.Helper()

	return &gitOpsTeam{world: newWorld(t), random: rand.New(rand.NewPCG(seed, 6)), prunesFirst: prunesFirst}
}

// sync applies and prunes a commit, and lets the operator finish.
func (m *gitOpsTeam) sync(c commit) {
	steps := []func(commit){m.applyCommit, m.prune}
	if m.prunesFirst {
		slices.Reverse(steps)
	}

	// A deleted resource waits for a successor until both steps are done.
	m.settings.RenameGrace = time.Hour
	for _, step := range steps {
		step(c)
		m.settle(1)
	}
	m.settings.RenameGrace = 0
	m.settle(3)

	// A plan does not try the token that a deleted Robot has left, so remove its Secret.
	for _, namespace := range []string{oldNamespace, newNamespace} {
		if m.ready(shop("Robot", namespace)).Reason == gone {
			secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "shop-secret"}}
			m.must(client.IgnoreNotFound(m.cluster.Delete(m.t.Context(), secret)))
		}
	}
}

// applyCommit creates or updates the resources that a commit has.
func (m *gitOpsTeam) applyCommit(c commit) {
	if c.removed {
		return
	}
	for _, kindName := range teamKinds() {
		if r := shop(kindName, c.namespace); m.ready(r).Reason == gone {
			m.apply(kindName, c.namespace, c.fields(kindName))
		} else {
			m.replace(r, c.fields(kindName))
		}
	}
}

// prune deletes the resources that a commit lacks.
func (m *gitOpsTeam) prune(c commit) {
	for _, object := range m.export() {
		if object.GetKind() != "HarborConnection" && (c.removed || object.GetNamespace() != c.namespace) {
			m.delete(resource{object.GetKind(), object.GetNamespace(), object.GetName()})
		}
	}
}

// settle reconciles every resource several times, in a random order.
func (m *gitOpsTeam) settle(rounds int) {
	for range rounds {
		all := m.export()
		m.random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		for _, object := range all {
			if object.GetKind() != "HarborConnection" {
				m.reconcile(resource{object.GetKind(), object.GetNamespace(), object.GetName()})
			}
		}
	}
}

// export is what kubectl get harbor -A prints.
func (m *gitOpsTeam) export() []*unstructured.Unstructured {
	var objects []*unstructured.Unstructured
	for _, kindName := range append(teamKinds(), "HarborConnection") {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kindName + "List"))
		m.must(m.cluster.List(m.t.Context(), list))
		for i := range list.Items {
			objects = append(objects, &list.Items[i])
		}
	}
	return objects
}

// ids returns the id of each kind's object in Harbor. The simulated Harbor gives out no id twice.
func (m *gitOpsTeam) ids() map[string]string {
	ids := map[string]string{}
	for _, kindName := range teamKinds() {
		for _, o := range m.objects(kindName) {
			ids[kindName] += fmt.Sprint(o["id"])
		}
	}
	return ids
}
