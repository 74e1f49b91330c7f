package harbor_test

import (
	"cmp"
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// scoped lists some namespaces only, so that each stage is a cluster of its own. Its Harbor may have the port of an earlier one,
// and the resources that an earlier spec left would then own its objects.
type scoped struct {
	client.Reader

	namespaces []string
}

func (s scoped) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	if (&client.ListOptions{}).ApplyOptions(options).Namespace != "" {
		return s.Reader.List(ctx, list, options...)
	}
	var all []runtime.Object
	for _, namespace := range s.namespaces {
		part := list.DeepCopyObject().(client.ObjectList)
		if err := s.Reader.List(ctx, part, append(options, client.InNamespace(namespace))...); err != nil {
			return err
		}
		items, err := apimeta.ExtractList(part)
		if err != nil {
			return err
		}
		all = append(all, items...)
	}
	return apimeta.SetList(list, all)
}

func kindNameOf(o lifecycle.Managed) string { return reflect.TypeOf(o).Elem().Name() }

// reload replaces a resource by the stored one, and reports whether there is one.
func reload(ctx context.Context, o lifecycle.Managed) bool {
	GinkgoHelper()
	stored := reflect.New(reflect.TypeOf(o).Elem())
	err := w.Live.Get(ctx, client.ObjectKeyFromObject(o), stored.Interface().(client.Object))
	Expect(client.IgnoreNotFound(err)).To(Succeed())
	if err == nil {
		reflect.ValueOf(o).Elem().Set(stored.Elem())
	}
	return err == nil
}

// withSpec sets fields of a spec, and ignores those that the kind does not have.
func withSpec(o lifecycle.Managed, fields string) lifecycle.Managed {
	GinkgoHelper()
	Expect(json.Unmarshal([]byte(`{"spec":{`+fields+`}}`), o)).To(Succeed())
	return o
}

const adopting = `"creationPolicy":"Adopt"`

// all returns the resources of a sample, parents first.
func (it sample) all() []lifecycle.Managed {
	var out []lifecycle.Managed
	for _, n := range it.needs {
		out = append(out, n.object)
	}
	return append(out, it.object)
}

// establish creates resources and expects each to become Ready.
func (s *stage) establish(ctx context.Context, resources ...lifecycle.Managed) {
	GinkgoHelper()
	for _, o := range resources {
		Expect(w.Live.Create(ctx, o)).To(Succeed())
		s.ready(ctx, kindNameOf(o), o)
	}
}

// step reconciles a resource and returns the reason of Ready.
func (s *stage) step(ctx context.Context, o lifecycle.Managed) string {
	GinkgoHelper()
	_, err := s.pass(ctx, kindNameOf(o), o)
	Expect(err).NotTo(HaveOccurred())
	return conditionOf(o, "Ready").Reason
}

// attempt creates a resource and returns the reason of Ready.
func (s *stage) attempt(ctx context.Context, o lifecycle.Managed) string {
	GinkgoHelper()
	Expect(w.Live.Create(ctx, o)).To(Succeed())
	return s.step(ctx, o)
}

func conditionOf(o lifecycle.Managed, conditionType string) metav1.Condition {
	return *cmp.Or(apimeta.FindStatusCondition(o.GetHarborStatus().Conditions, conditionType), &metav1.Condition{})
}

// discard deletes resources and expects each to go.
func (s *stage) discard(ctx context.Context, resources ...lifecycle.Managed) {
	GinkgoHelper()
	for _, o := range resources {
		Expect(client.IgnoreNotFound(w.Live.Delete(ctx, o))).To(Succeed())
		s.step(ctx, o)
		Expect(reload(ctx, o)).To(BeFalse(), conditionOf(o, "Ready").Message)
	}
}

// untouched expects that Harbor still has the objects of resources, exactly as they ask for them.
func (s *stage) untouched(ctx context.Context, resources ...lifecycle.Managed) {
	GinkgoHelper()
	s.readsOnly(func() {
		for _, o := range resources {
			s.ready(ctx, kindNameOf(o), o)
		}
	})
}

func (s *stage) readsOnly(do func()) {
	GinkgoHelper()
	s.harbor.Requests()
	do()
	Expect(writes(s.harbor.Requests())).To(BeEmpty())
}

// drainEvents returns the events since the last call.
func (s *stage) drainEvents() string {
	var lines []string
	for len(s.events.Events) > 0 {
		lines = append(lines, <-s.events.Events)
	}
	return strings.Join(lines, "\n")
}

// otherTeam uses the same Harbor from another cluster.
func (s *stage) otherTeam(ctx context.Context) *stage { return openFor(ctx, GinkgoTB(), s.harbor) }

// backUpHarbor returns what restores Harbor. A real one needs the shell commands HARBOR_BACKUP and HARBOR_RESTORE, which get a
// file for the dump as $1.
func (s *stage) backUpHarbor(ctx context.Context) (restore func()) {
	GinkgoHelper()
	if os.Getenv("HARBOR_URL") == "" {
		return s.harbor.Backup()
	}
	dump := filepath.Join(GinkgoT().TempDir(), "dump")
	run := func(variable string) {
		if os.Getenv(variable) == "" {
			Skip(variable + " is not set")
		}
		out, err := exec.CommandContext(ctx, "sh", "-c", os.Getenv(variable), "sh", dump).CombinedOutput()
		Expect(err).NotTo(HaveOccurred(), "%s", out)
	}
	run("HARBOR_BACKUP")
	return func() { run("HARBOR_RESTORE") }
}

// vanish removes objects as the loss of a cluster does: no finalizer runs.
func vanish(ctx context.Context, resources ...lifecycle.Managed) {
	GinkgoHelper()
	for _, o := range resources {
		patch(ctx, o, `{"metadata":{"finalizers":null}}`)
		Expect(w.Live.Delete(ctx, o)).To(Succeed())
	}
}

func patchStatus(ctx context.Context, o client.Object, fields string) {
	GinkgoHelper()
	Expect(w.Live.Status().Patch(ctx, o, client.RawPatch(types.MergePatchType, []byte(`{"status":{`+fields+`}}`)))).To(Succeed())
}

// asAdmin does what a person does in Harbor.
func (s *stage) asAdmin() *harborclient.Client {
	GinkgoHelper()
	c, err := harborclient.New(harborclient.Options{BaseURL: s.harbor.URL, Username: fakeharbor.Admin, Password: fakeharbor.Password, Timeout: time.Minute})
	Expect(err).NotTo(HaveOccurred())
	return c
}

// tokenWorks expects Harbor to accept what is in the Secret of the sample robot, and returns the token.
func (s *stage) tokenWorks(ctx context.Context) string {
	GinkgoHelper()
	data := s.secret(ctx, "puller-secret").Data
	Expect(s.asAdmin().Accepts(ctx, string(data["username"]), string(data["secret"]))).To(BeTrue())
	return string(data["secret"])
}

// terminate begins to delete the namespace, with its Secrets first.
func (s *stage) terminate(ctx context.Context) {
	GinkgoHelper()
	Expect(w.Live.Delete(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: s.namespace}})).To(Succeed())
	Expect(w.Live.DeleteAllOf(ctx, &corev1.Secret{}, client.InNamespace(s.namespace))).To(Succeed())
}
