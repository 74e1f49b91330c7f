package lifecycle_test

import (
	"cmp"
	"flag"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/types"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

var seeds = flag.Uint64("seeds", 12, "number of seeds, of which each random test takes a multiple")

// The namespaces of every world. Resources start in the old one, and some tests move them to the new one.
const (
	oldNamespace = "old"
	newNamespace = "new"
)

// world is a cluster in memory with the namespaces old and new, and a simulated Harbor. test/envtest/harbor has a real
// API server.
type world struct {
	t        *testing.T
	cluster  client.Client
	harbor   *fakeharbor.Harbor
	events   *events.FakeRecorder
	settings lifecycle.Settings
	// created counts the applied resources, to give each its own UID and creation time.
	created int
	// clockAhead is how far the operator's clock is ahead.
	clockAhead time.Duration
}

// newWorld returns a world whose Harbor listens on a local port.
func newWorld(t *testing.T) *world {
	t.Helper()

	return newWorldOf(t, fakeharbor.Start(t))
}

// newWorldOf returns a world with the given Harbor, to which it adds the user bob.
func newWorldOf(t *testing.T, harbor *fakeharbor.Harbor) *world {
	t.Helper()

	harbor.Add("users", fakeharbor.Object{
		"username": "bob",
		"user_id":  2.0,
		"email":    "bob@example.com",
		"realname": "bob",
	})
	w := &world{t: t, harbor: harbor, events: events.NewFakeRecorder(10000)}

	scheme := runtime.NewScheme()
	w.must(cmp.Or(corev1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)))
	decoder := serializer.NewCodecFactory(scheme).UniversalDecoder()
	w.cluster = fake.NewClientBuilder().WithScheme(scheme).
		WithObjectTracker(clienttesting.NewObjectTracker(scheme, decoder)).
		WithStatusSubresource(&v1alpha1.Project{}, &v1alpha1.ImmutableTagRule{}, &v1alpha1.Label{}).
		WithStatusSubresource(&v1alpha1.Member{}, &v1alpha1.RetentionPolicy{}, &v1alpha1.Robot{}).
		Build()
	w.addNamespace(oldNamespace)
	w.addNamespace(newNamespace)

	w.settings = lifecycle.Settings{
		Client:         w.cluster,
		Cached:         w.cluster,
		Connections:    &connection.Resolver{Cached: w.cluster, Secrets: w.cluster, Timeout: time.Minute},
		Events:         w.events,
		CreationPolicy: v1alpha1.CreationCreate,
		Now:            func() time.Time { return time.Now().Add(w.clockAhead) },
	}
	return w
}

// addNamespace creates a namespace with a connection that has logged in to Harbor.
func (w *world) addNamespace(namespace string) {
	w.t.Helper()

	w.must(w.cluster.Create(w.t.Context(), &corev1.Namespace{
		Name: namespace, Finalizers: []string{"kubernetes"},
	}))

	meta := metav1.ObjectMeta{Namespace: namespace, Name: "harbor", UID: types.UID(namespace)}
	w.must(w.cluster.Create(w.t.Context(), passwordSecret(meta)))

	harbor := &v1alpha1.HarborConnection{ObjectMeta: meta}
	harbor.Spec.BaseURL = w.harbor.URL
	harbor.Spec.Credentials = &v1alpha1.Credentials{
		Username:          fakeharbor.Admin,
		PasswordSecretRef: v1alpha1.SecretReference{Name: "harbor"},
	}
	harbor.Status.Authenticated = true
	harbor.Status.Conditions = []metav1.Condition{{Type: "Ready", Status: metav1.ConditionTrue}}
	w.must(w.cluster.Create(w.t.Context(), harbor))
}

// passwordSecret returns a Secret with the password of Harbor's administrator.
func passwordSecret(meta metav1.ObjectMeta) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: meta, Data: map[string][]byte{"access_secret": []byte(fakeharbor.Password)}}
}

// must ends the test at an error.
func (w *world) must(err error) {
	w.t.Helper()

	if err != nil {
		w.t.Fatal(err)
	}
}

// collections has the simulated Harbor's name for the objects of each kind.
var collections = map[string]string{
	"Project":          "projects",
	"ImmutableTagRule": "tagrules",
	"Label":            "labels",
	"Member":           "members",
	"RetentionPolicy":  "retentions",
	"Robot":            "robots",
}

// objectsInHarbor returns the objects of a kind in Harbor.
func (w *world) objectsInHarbor(kindName string) []fakeharbor.Object {
	objects := w.harbor.Objects(collections[kindName])
	if kindName != "Label" {
		return objects
	}

	// Harbor keeps the labels of a deleted project. Leave them out.
	return slices.DeleteFunc(objects, func(label fakeharbor.Object) bool {
		isItsProject := func(project fakeharbor.Object) bool { return project["id"] == label["project_id"] }
		return !slices.ContainsFunc(w.harbor.Objects("projects"), isItsProject)
	})
}

// expectCountInHarbor expects how many objects of a kind Harbor has.
func (w *world) expectCountInHarbor(kindName string, count int) {
	w.t.Helper()

	if got := len(w.objectsInHarbor(kindName)); got != count {
		w.t.Fatalf("Harbor has %d of %s, want %d", got, collections[kindName], count)
	}
}

// expectEvent reads events until one contains a text.
func (w *world) expectEvent(part string) {
	w.t.Helper()

	var seen []string
	for len(w.events.Events) > 0 {
		event := <-w.events.Events
		if strings.Contains(event, part) {
			return
		}
		seen = append(seen, event)
	}
	w.t.Fatalf("events = %q, want one that contains %q", seen, part)
}

// drainWrites returns the writing requests that Harbor got since the last call.
func (w *world) drainWrites() []string {
	return slices.DeleteFunc(w.harbor.Requests(), func(request string) bool {
		return strings.HasPrefix(request, "GET ") || strings.HasPrefix(request, "HEAD ")
	})
}

// deleteImages empties the project, so that Harbor allows its deletion.
func (w *world) deleteImages() { w.harbor.Remove("artifacts") }

// pushImage adds shop/app:v1, so that Harbor refuses to delete the project.
func (w *world) pushImage() {
	w.harbor.Add("artifacts", fakeharbor.Object{
		"repository": "shop/app",
		"digest":     "sha256:1",
		"tags":       []any{fakeharbor.Object{"name": "v1"}},
	})
}
