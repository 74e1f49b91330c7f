//go:build bridge

// This file asks a real API server about what the chart that installs the operator renders.

package objects_test

import (
	"context"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
	"github.com/portcullis-operator/portcullis/test/install"
)

const root = "../../.."

// TestTheAPIServerTakesEveryCombination also holds that no pod is outside the restricted profile of Pod Security, and that
// nothing is deprecated: the API server warns of both.
func TestTheAPIServerTakesEveryCombination(t *testing.T) {
	server := world.Start(t, certManager(t), monitoring("ServiceMonitor", "PrometheusRule"))
	home := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: install.Namespace, Labels: map[string]string{
		"pod-security.kubernetes.io/enforce": "restricted", "pod-security.kubernetes.io/warn": "restricted",
	}}}
	if err := server.Live.Create(t.Context(), home); err != nil {
		t.Fatal(err)
	}
	for _, watched := range []string{"team-a", "team-b"} { // Those of ci/everything-values.yaml.
		if err := server.Live.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: watched}}); err != nil {
			t.Fatal(err)
		}
	}
	told := &warnings{}
	config := rest.CopyConfig(server.Config)
	config.WarningHandler = told
	asking := server.Connect(t, config)
	for name, values := range install.Combinations(t, root) {
		for _, o := range install.Objects(t, root, values) {
			err := asking.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(o), client.DryRunAll, client.FieldOwner("helm"))
			if err != nil {
				t.Errorf("%s: %s %s: %v", name, o.GetKind(), o.GetName(), err)
			}
		}
		for _, warning := range told.take() {
			t.Errorf("%s: %s", name, warning)
		}
	}
}

// warnings collects what the API server warns of.
type warnings struct {
	mu    sync.Mutex
	texts []string
}

// HandleWarningHeader notes a warning.
func (w *warnings) HandleWarningHeader(_ int, _, text string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.texts = append(w.texts, text)
}

func (w *warnings) take() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	defer func() { w.texts = nil }()
	return slices.Clone(w.texts)
}

// certManager returns cert-manager's own definitions, which lie in its module.
func certManager(t *testing.T) []*apiextensionsv1.CustomResourceDefinition {
	t.Helper()
	folder, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}", "github.com/cert-manager/cert-manager").Output()
	if err != nil {
		t.Fatalf("find cert-manager's module: %v", err)
	}
	var out []*apiextensionsv1.CustomResourceDefinition
	for _, name := range []string{"certificates", "issuers"} {
		d := &apiextensionsv1.CustomResourceDefinition{}
		file := filepath.Join(strings.TrimSpace(string(folder)), "deploy", "crds", "cert-manager.io_"+name+".yaml")
		if err := yaml.Unmarshal([]byte(testfile.Text(t, file)), d); err != nil {
			t.Fatal(err)
		}
		out = append(out, d)
	}
	return out
}

// monitoring returns definitions of the Prometheus Operator's kinds that allow any field.
func monitoring(kinds ...string) []*apiextensionsv1.CustomResourceDefinition {
	var out []*apiextensionsv1.CustomResourceDefinition
	for _, kind := range kinds {
		plural := strings.ToLower(kind) + "s"
		out = append(out, &apiextensionsv1.CustomResourceDefinition{
			ObjectMeta: metav1.ObjectMeta{Name: plural + ".monitoring.coreos.com"},
			Spec: apiextensionsv1.CustomResourceDefinitionSpec{
				Group: "monitoring.coreos.com", Scope: apiextensionsv1.NamespaceScoped,
				Names: apiextensionsv1.CustomResourceDefinitionNames{Kind: kind, ListKind: kind + "List", Plural: plural, Singular: strings.ToLower(kind)},
				Versions: []apiextensionsv1.CustomResourceDefinitionVersion{{Name: "v1", Served: true, Storage: true, Schema: &apiextensionsv1.CustomResourceValidation{
					OpenAPIV3Schema: &apiextensionsv1.JSONSchemaProps{Type: "object", XPreserveUnknownFields: new(true)},
				}}},
			},
		})
	}
	return out
}

// A tenant with every right on the resources of a namespace, their status included, could else tell the operator whose objects are whose.
func TestOnlyTheOperatorWritesAStatus(t *testing.T) {
	server := world.Start(t, world.Harbor(t))
	ctx, namespace := t.Context(), server.Namespace(t.Context(), t)
	for _, o := range install.Objects(t, root, map[string]any{"harbor": map[string]any{"enabled": true}}) {
		if strings.HasPrefix(o.GetKind(), "ValidatingAdmissionPolicy") {
			create(ctx, t, server.Live, o)
		}
	}
	const operator, tenant = "system:serviceaccount:" + install.Namespace + ":portcullis-manager", "tenant"
	create(ctx, t, server.Live, &rbacv1.Role{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "all"},
		Rules:      []rbacv1.PolicyRule{{APIGroups: []string{v1alpha1.GroupName}, Resources: []string{"*"}, Verbs: []string{"*"}}},
	})
	create(ctx, t, server.Live, &rbacv1.RoleBinding{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "all"}, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: "all"},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: "User", Name: operator}, {APIGroup: rbacv1.GroupName, Kind: "User", Name: tenant}},
	})
	project := &v1alpha1.Project{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "apps"}}
	create(ctx, t, as(t, server, tenant), project)
	claim := func(user string) error {
		return as(t, server, user).Status().Patch(ctx, project.DeepCopy(), client.RawPatch(types.MergePatchType, []byte(`{"status":{"harborProjectID":1}}`)))
	}
	deadline := time.Now().Add(time.Minute) // The API server reads its policies now and then.
	for !apierrors.IsForbidden(claim(tenant)) {
		if time.Now().After(deadline) {
			t.Fatal("a tenant writes a status")
		}
		time.Sleep(100 * time.Millisecond)
	}
	if err := claim(operator); err != nil {
		t.Errorf("the operator writes no status: %v", err)
	}
}

func create(ctx context.Context, t *testing.T, c client.Client, o client.Object) {
	t.Helper()
	if err := c.Create(ctx, o); err != nil {
		t.Fatal(err)
	}
}

// as returns a client of a user.
func as(t *testing.T, server *world.Server, user string) client.Client {
	t.Helper()
	config := rest.CopyConfig(server.Config)
	config.Impersonate.UserName = user
	return server.Connect(t, config)
}
