// This file confirms each hazard of "validate --base", and its harmless look-alike, with Helm 4 on a real API server.

package objects_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"sigs.k8s.io/controller-runtime/pkg/client"

	c "github.com/portcullis-operator/portcullis/test/changes"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

const refused, lost, stale = "UpdateRefused", "DataLoss", "CRDNotUpgraded"

type upgrade struct {
	name, template, want string
	// crds is the crds folder, spec that of the HelmRelease, and flags its equivalent for Helm.
	crds, spec, flags string
}

func upgrades() []upgrade {
	const keep, clientSide = ", annotations: {helm.sh/resource-policy: keep}", "--server-side=false"
	claim, recreate := c.Claim("data", "1Gi", ""), c.Workload("Deployment", "web", "a", "a", "<<|strategy: {type: Recreate}>>")
	const staying = ", annotations: {helm.sh/hook: 'pre-install,pre-upgrade', helm.sh/hook-delete-policy: hook-failed}"
	edited := c.Object("v1", "ConfigMap", "edited", "data: {a: <<b|c>>}")
	return []upgrade{
		{name: "selector", template: c.Workload("Deployment", "web", "<<a|b>>", "a", ""), want: refused},
		{name: "image", template: c.Workload("Deployment", "web", "a", "a:<<1|2>>", "")},
		{
			name: "selector with force", template: c.Workload("Deployment", "web", "<<a|b>>", "a", ""), want: refused,
			spec: "upgrade: {force: true, serverSideApply: disabled}", flags: clientSide + " --force-replace",
		},
		{name: "Recreate", template: recreate, want: refused},
		{name: "Recreate client-side", template: recreate, spec: "upgrade: {serverSideApply: disabled}", flags: clientSide},
		{name: "claim template", template: c.Database("db", "pg", "<<1|2>>Gi", ""), want: refused},
		{name: "defaults spelled out", template: c.Database("db", "pg", "<<1Gi|1024Mi>>", "<<|podManagementPolicy: OrderedReady>>")},
		{name: "Job", template: c.Job("j", ""), want: refused},
		{name: "hook", template: c.Object("v1", "ConfigMap", "h, annotations: {helm.sh/hook: 'pre-install,pre-upgrade'}", "immutable: true\ndata: {a: <<b|c>>}")},
		{name: "immutable ConfigMap", template: c.Object("v1", "ConfigMap", "h", "immutable: true\ndata: {a: <<b|c>>}"), want: refused},
		{name: "storage class", template: c.Claim("data", "1Gi", "storageClassName: <<fast|slow>>"), want: refused},
		{name: "claim shrinks", template: c.Claim("data", "<<2|1>>Gi", "storageClassName: fast"), want: refused},
		{name: "claim grows", template: c.Claim("data", "<<1|2>>Gi", "storageClassName: fast")},
		{name: "headless Service", template: c.Object("v1", "Service", "web", "spec: {ports: [{port: 80}], <<|clusterIP: None>>}"), want: refused},
		{name: "Service type", template: c.Object("v1", "Service", "web", "spec: {ports: [{port: 80}], type: <<NodePort|ClusterIP>>}")},
		{name: "transition rule", crds: c.CRD("a.test", ""), template: c.Object("a.test/v1", "Disk", "d", "spec: {zone: <<a|b>>}"), want: refused},
		{name: "field set once", crds: c.CRD("b.test", ""), template: c.Object("b.test/v1", "Disk", "d", "spec: {<<|zone: b>>}")},
		{name: "claim removed", template: "<<" + claim + "|>>", want: lost},
		{name: "claim kept", template: "<<" + c.Claim("data"+keep, "1Gi", "") + "|>>"},
		{name: "namespace removed", template: "<<" + c.Object("v1", "Namespace", "shop", "") + "|>>", want: lost},
		{name: "CRD removed", template: "<<" + c.CRD("c.test", "") + "|>>", want: lost},
		{name: "CRD moved to crds", template: "<<" + c.CRD("d.test", "") + "|>>", crds: "<<|" + c.CRD("d.test", "") + ">>", want: lost},
		{name: "CRD removed from crds", crds: "<<" + c.CRD("e.test", "") + "|>>"},
		{name: "CRD changed in crds", crds: c.CRD("f.test", "<<|added: {type: string}>>"), want: stale},
		{name: "CRD scope", template: strings.Replace(c.CRD("g.test", ""), "Namespaced", "<<Namespaced|Cluster>>", 1), want: refused},
		{name: "CRD storage version", template: strings.Replace(c.CRD("h.test", ""), "name: v1,", "name: <<v1|v2>>,", 1), want: refused},
		{name: "claim at install", template: edited + "{{ if .Release.IsInstall }}\n" + claim + "{{ end }}", want: lost},
		{name: "claim unless it exists", template: edited + `{{ if not (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "data") }}` + "\n" + claim + "{{ end }}", want: lost},
		{name: "claim named by revision", template: edited + c.Claim("'data-{{ .Release.Revision }}'", "1Gi", ""), want: lost},
		{name: "Job named by revision", template: c.Job("'j-{{ .Release.Revision }}'", "")},
		{name: "revision in a Job", template: edited + strings.Replace(c.Job("j", ""), "<<1|2>>", "{{ .Release.Revision }}", 1), want: refused},
		{name: "hook that stays", template: c.Object("v1", "ConfigMap", "h"+staying, "immutable: true\ndata: {a: <<b|c>>}"), want: refused},
		{
			name: "unchanged Job with force", template: edited + strings.Replace(c.Job("j", ""), "<<1|2>>", "1", 1), want: refused,
			spec: "upgrade: {force: true, serverSideApply: disabled}", flags: clientSide + " --force-replace",
		},
		{name: "StatefulSet renamed", template: c.Database("<<a|b>>", "pg", "1Gi", ""), want: lost},
		{name: "Deployment renamed", template: claim + c.Workload("Deployment", "<<a|b>>", "a", "a", "")},
	}
}

func TestFindingsAgreeWithHelm(t *testing.T) {
	s := startForHelm4(t)
	check(t, s.Live.Create(t.Context(), &storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: "fast"}, Provisioner: "test", AllowVolumeExpansion: new(true)}))
	for _, u := range upgrades() {
		t.Run(u.name, func(t *testing.T) {
			dir := c.Flux(c.Object("v1", "ConfigMap", "always", "")+u.template, u.spec).With(c.Files{"charts/web/crds/all.yaml": u.crds}).Write(t)
			if got, out := s.outcome(t, dir, u); got != u.want {
				t.Errorf("Helm: %q, want %q\n%s", got, u.want, out)
			}
			out, code := c.Run(t, dir, "validate", "--fail-on-warning")
			if (code == 0) != (u.want == "") || !strings.Contains(out, u.want) {
				t.Errorf("validate: exit code %d, want %q\n%s", code, u.want, out)
			}
		})
	}
}

type server struct {
	*world.Server
	home string
}

// startForHelm4 starts an API server and writes its kubeconfig. Without Helm 4, it skips the test.
func startForHelm4(t *testing.T) server {
	t.Helper()
	if version, err := exec.CommandContext(t.Context(), "helm", "version", "--short").Output(); err != nil || !strings.HasPrefix(string(version), "v4") {
		t.Skip("helm 4 is not on PATH")
	}
	s := server{world.StartWith(t, world.Lean()), t.TempDir()}
	check(t, clientcmd.WriteToFile(clientcmdapi.Config{
		Clusters:  map[string]*clientcmdapi.Cluster{"test": {Server: s.Config.Host, CertificateAuthorityData: s.Config.CAData}},
		AuthInfos: map[string]*clientcmdapi.AuthInfo{"test": {ClientCertificateData: s.Config.CertData, ClientKeyData: s.Config.KeyData}},
		Contexts:  map[string]*clientcmdapi.Context{"test": {Cluster: "test", AuthInfo: "test"}}, CurrentContext: "test",
	}, filepath.Join(s.home, "kubeconfig")))
	return s
}

// outcome installs the old chart, upgrades to the new one, and returns the code for what happened.
func (s server) outcome(t *testing.T, dir string, u upgrade) (code, output string) {
	t.Helper()
	namespace := s.Namespace(t.Context(), t)
	helm := func(verb, revision string) ([]byte, error) {
		cmd := exec.CommandContext(t.Context(), "helm", append([]string{
			verb, "web", filepath.Join(dir, revision, "charts/web"), "-n", namespace, "--kubeconfig", filepath.Join(s.home, "kubeconfig"), "--disable-openapi-validation",
		}, strings.Fields(u.flags)...)...)
		cmd.Env = []string{"HOME=" + s.home, "PATH=" + os.Getenv("PATH")}
		return cmd.CombinedOutput()
	}
	if out, err := helm("install", "old"); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	before := s.data(t, namespace)
	out, err := helm("upgrade", "new")
	after := s.data(t, namespace)
	switch {
	case err != nil && strings.Contains(string(out), "is invalid"):
		return refused, string(out)
	case err != nil:
		return err.Error(), string(out)
	case slices.ContainsFunc(before, func(name string) bool { return !slices.Contains(after, name) }):
		return lost, string(out)
	case strings.Contains(u.crds, "added") && !slices.Contains(after, "field added"):
		return stale, string(out)
	}
	return "", string(out)
}

// data names what holds data and is not being deleted. It binds the claims, since no controller runs here.
func (s server) data(t *testing.T, namespace string) (names []string) {
	t.Helper()
	claims, sets, namespaces, crds := &corev1.PersistentVolumeClaimList{}, &appsv1.StatefulSetList{}, &corev1.NamespaceList{}, &apiextensionsv1.CustomResourceDefinitionList{}
	for _, list := range []client.ObjectList{claims, sets, namespaces, crds} {
		check(t, s.Live.List(t.Context(), list, client.InNamespace(namespace)))
	}
	add := func(o client.Object, name string) {
		if o.GetDeletionTimestamp() == nil {
			names = append(names, name)
		}
	}
	for _, claim := range claims.Items {
		claim.Status = corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimBound, Capacity: claim.Spec.Resources.Requests}
		check(t, s.Live.Status().Update(t.Context(), &claim))
		add(&claim, "claim "+claim.Name)
	}
	for _, set := range sets.Items {
		add(&set, "claim "+set.Spec.VolumeClaimTemplates[0].Name+"-"+set.Name+"-0")
	}
	for _, n := range namespaces.Items {
		add(&n, "namespace "+n.Name)
	}
	for _, crd := range crds.Items {
		add(&crd, "CRD "+crd.Name)
		for field := range crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"].Properties {
			add(&crd, "field "+field)
		}
	}
	return names
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
