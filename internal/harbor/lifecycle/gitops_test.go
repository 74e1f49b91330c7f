package lifecycle_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// This file simulates the GitOps tool for plan_test.go.

// commit is what Git says of a team, which has one resource of each of teamKinds.
type commit struct {
	namespace      string
	removed        bool // Git has none of the resources.
	orphans        bool // They have deletionPolicy Orphan.
	adopts         bool // They have creationPolicy CreateOrAdopt.
	changesProject bool // The Project turns on prevent_vul.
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
		fields = append(fields, fmt.Sprintf("metadata: {prevent_vul: '%t'}", c.changesProject))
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
func (team *gitOpsTeam) sync(c commit) {
	steps := []func(commit){team.applyCommit, team.prune}
	if team.prunesFirst {
		slices.Reverse(steps)
	}

	// A deleted resource waits for a successor until both steps are done.
	team.settings.RenameGrace = time.Hour
	for _, step := range steps {
		step(c)
		team.reconcileRounds(1)
	}
	team.settings.RenameGrace = 0
	team.reconcileRounds(3) // A resource may have to wait for another that comes later in a round.

	// A plan does not try the token that a deleted Robot has left, so remove its Secret.
	for _, namespace := range []string{oldNamespace, newNamespace} {
		if team.readyCondition(sampleOf("Robot", namespace)).Reason == gone {
			secret := &corev1.Secret{Namespace: namespace, Name: "shop-secret"}
			team.must(client.IgnoreNotFound(team.cluster.Delete(team.t.Context(), secret)))
		}
	}
}

// applyCommit creates or updates the resources that a commit has.
func (team *gitOpsTeam) applyCommit(c commit) {
	if c.removed {
		return
	}
	for _, kindName := range teamKinds() {
		if r := sampleOf(kindName, c.namespace); team.readyCondition(r).Reason == gone {
			team.apply(kindName, c.namespace, c.fields(kindName))
		} else {
			team.replace(r, c.fields(kindName))
		}
	}
}

// prune deletes the resources that a commit lacks.
func (team *gitOpsTeam) prune(c commit) {
	for _, object := range team.export() {
		if object.GetKind() != "HarborConnection" && (c.removed || object.GetNamespace() != c.namespace) {
			team.delete(resource{object.GetKind(), object.GetNamespace(), object.GetName()})
		}
	}
}

// reconcileRounds reconciles every resource several times, in a random order.
func (team *gitOpsTeam) reconcileRounds(rounds int) {
	for range rounds {
		all := team.export()
		team.random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		for _, object := range all {
			if object.GetKind() != "HarborConnection" {
				team.reconcile(resource{object.GetKind(), object.GetNamespace(), object.GetName()})
			}
		}
	}
}

// export is what kubectl get harbor -A prints.
func (team *gitOpsTeam) export() []*unstructured.Unstructured {
	var objects []*unstructured.Unstructured
	for _, kindName := range append(teamKinds(), "HarborConnection") {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kindName + "List"))
		team.must(team.cluster.List(team.t.Context(), list))
		for i := range list.Items {
			objects = append(objects, &list.Items[i])
		}
	}
	return objects
}

// harborIDs returns the id of each kind's object in Harbor. The simulated Harbor gives out no id twice.
func (team *gitOpsTeam) harborIDs() map[string]string {
	ids := map[string]string{}
	for _, kindName := range teamKinds() {
		for _, o := range team.objectsInHarbor(kindName) {
			ids[kindName] += fmt.Sprint(o["id"])
		}
	}
	return ids
}
