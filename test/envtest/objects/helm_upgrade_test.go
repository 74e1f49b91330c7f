// This file confirms each hazard of "validate --base", and its harmless look-alike, with Helm 4 on a real API server.

package objects_test

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/test/changes/fixture"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// These are the codes of the findings, and also name what happens when Helm upgrades.
const (
	updateRefused  = "UpdateRefused"
	dataLoss       = "DataLoss"
	crdNotUpgraded = "CRDNotUpgraded"
)

// upgradeCase is a chart before and after a change.
type upgradeCase struct {
	name       string
	template   string
	crdsFolder string
	mode       upgradeMode
	wantCode   string // Empty for a harmless upgrade.
}

// upgradeMode is a setting in the spec of a HelmRelease, with its equivalent for Helm.
type upgradeMode struct{ spec, helmFlags string }

func upgradeCases() []upgradeCase {
	const (
		keepPolicy = "helm.sh/resource-policy: keep"
		hook       = "helm.sh/hook: 'pre-install,pre-upgrade'"
		keptHook   = "helm.sh/hook: 'pre-install,pre-upgrade', helm.sh/hook-delete-policy: hook-failed"

		ifClaimIsMissing = `{{ if not (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "data") }}` + "\n"
	)
	changedImmutableData := "immutable: true\ndata: {a: " + fixture.Changed("b", "c") + "}"
	clientSide := upgradeMode{spec: "upgrade: {serverSideApply: disabled}", helmFlags: "--server-side=false"}
	forced := upgradeMode{
		spec:      "upgrade: {force: true, serverSideApply: disabled}",
		helmFlags: "--server-side=false --force-replace",
	}
	claim := fixture.Claim{Name: "data"}.YAML()
	unrelatedEdit := fixture.Object{
		Kind: "ConfigMap",
		Name: "edited",
		Body: "data: {a: " + fixture.Changed("b", "c") + "}",
	}.YAML()

	return []upgradeCase{
		{
			name:     "a Deployment's selector changes",
			template: deploymentTemplate{selector: fixture.Changed("a", "b")}.yaml(),
			wantCode: updateRefused,
		},
		{
			name:     "a Deployment's image changes",
			template: deploymentTemplate{image: fixture.Changed("a:1", "a:2")}.yaml(),
		},
		{
			name:     "a selector changes with force",
			template: deploymentTemplate{selector: fixture.Changed("a", "b")}.yaml(),
			mode:     forced,
			wantCode: updateRefused,
		},
		{
			name:     "the strategy becomes Recreate",
			template: deploymentTemplate{spec: fixture.Added("strategy: {type: Recreate}")}.yaml(),
			wantCode: updateRefused,
		},
		{
			name:     "the strategy becomes Recreate client-side",
			template: deploymentTemplate{spec: fixture.Added("strategy: {type: Recreate}")}.yaml(),
			mode:     clientSide,
		},
		{
			name:     "a StatefulSet's claim template grows",
			template: fixture.Database{Name: "db", Image: "pg", Size: fixture.Changed("1Gi", "2Gi")}.YAML(),
			wantCode: updateRefused,
		},
		{
			name: "a StatefulSet spells out its defaults",
			template: fixture.Database{
				Name:  "db",
				Image: "pg",
				Size:  fixture.Changed("1Gi", "1024Mi"),
				Spec:  fixture.Added("podManagementPolicy: OrderedReady"),
			}.YAML(),
		},
		{
			name:     "a Job's image changes",
			template: jobWithImageTag(fixture.Changed("1", "2")),
			wantCode: updateRefused,
		},
		{
			name: "an immutable hook changes",
			template: fixture.Object{
				Kind:        "ConfigMap",
				Name:        "h",
				Annotations: hook,
				Body:        changedImmutableData,
			}.YAML(),
		},
		{
			name:     "an immutable ConfigMap changes",
			template: fixture.Object{Kind: "ConfigMap", Name: "h", Body: changedImmutableData}.YAML(),
			wantCode: updateRefused,
		},
		{
			name: "a claim's storage class changes",
			template: fixture.Claim{
				Name: "data",
				Spec: "storageClassName: " + fixture.Changed("fast", "slow"),
			}.YAML(),
			wantCode: updateRefused,
		},
		{
			name: "a claim shrinks",
			template: fixture.Claim{
				Name: "data",
				Size: fixture.Changed("2Gi", "1Gi"),
				Spec: "storageClassName: fast",
			}.YAML(),
			wantCode: updateRefused,
		},
		{
			name: "a claim grows",
			template: fixture.Claim{
				Name: "data",
				Size: fixture.Changed("1Gi", "2Gi"),
				Spec: "storageClassName: fast",
			}.YAML(),
		},
		{
			name: "a Service becomes headless",
			template: fixture.Object{
				Kind: "Service",
				Name: "web",
				Body: "spec: {ports: [{port: 80}], " + fixture.Added("clusterIP: None") + "}",
			}.YAML(),
			wantCode: updateRefused,
		},
		{
			name: "a Service's type changes",
			template: fixture.Object{
				Kind: "Service",
				Name: "web",
				Body: "spec: {ports: [{port: 80}], type: " + fixture.Changed("NodePort", "ClusterIP") + "}",
			}.YAML(),
		},
		{
			name: "a field with a transition rule changes",
			template: fixture.Object{
				APIVersion: "a.test/v1",
				Kind:       "Disk",
				Name:       "d",
				Body:       "spec: {zone: " + fixture.Changed("a", "b") + "}",
			}.YAML(),
			crdsFolder: fixture.DiskCRD{Group: "a.test"}.YAML(),
			wantCode:   updateRefused,
		},
		{
			name: "a field with a transition rule is first set",
			template: fixture.Object{
				APIVersion: "b.test/v1",
				Kind:       "Disk",
				Name:       "d",
				Body:       "spec: {" + fixture.Added("zone: b") + "}",
			}.YAML(),
			crdsFolder: fixture.DiskCRD{Group: "b.test"}.YAML(),
		},
		{
			name:     "a claim is removed",
			template: fixture.Removed(claim),
			wantCode: dataLoss,
		},
		{
			name:     "a claim with the keep policy is removed",
			template: fixture.Removed(fixture.Claim{Name: "data", Annotations: keepPolicy}.YAML()),
		},
		{
			name:     "a Namespace is removed",
			template: fixture.Removed(fixture.Object{Kind: "Namespace", Name: "shop"}.YAML()),
			wantCode: dataLoss,
		},
		{
			name:     "a CRD is removed from the templates",
			template: fixture.Removed(fixture.DiskCRD{Group: "c.test"}.YAML()),
			wantCode: dataLoss,
		},
		{
			name:       "a CRD moves to the crds folder",
			template:   fixture.Removed(fixture.DiskCRD{Group: "d.test"}.YAML()),
			crdsFolder: fixture.Added(fixture.DiskCRD{Group: "d.test"}.YAML()),
			wantCode:   dataLoss,
		},
		{
			name:       "a CRD is removed from the crds folder",
			crdsFolder: fixture.Removed(fixture.DiskCRD{Group: "e.test"}.YAML()),
		},
		{
			name:       "a CRD in the crds folder gets a field",
			crdsFolder: fixture.DiskCRD{Group: "f.test", Properties: fixture.Added("added: {type: string}")}.YAML(),
			wantCode:   crdNotUpgraded,
		},
		{
			name: "a CRD's scope changes",
			template: strings.Replace(
				fixture.DiskCRD{Group: "g.test"}.YAML(),
				"Namespaced",
				fixture.Changed("Namespaced", "Cluster"),
				1,
			),
			wantCode: updateRefused,
		},
		{
			name: "a CRD's storage version is replaced",
			template: strings.Replace(
				fixture.DiskCRD{Group: "h.test"}.YAML(),
				"name: v1,",
				"name: "+fixture.Changed("v1", "v2")+",",
				1,
			),
			wantCode: updateRefused,
		},
		{
			name:     "a claim is rendered only at install",
			template: unrelatedEdit + "{{ if .Release.IsInstall }}\n" + claim + "{{ end }}",
			wantCode: dataLoss,
		},
		{
			name:     "a claim is rendered only while it is missing",
			template: unrelatedEdit + ifClaimIsMissing + claim + "{{ end }}",
			wantCode: dataLoss,
		},
		{
			name:     "a claim is named by the revision",
			template: unrelatedEdit + fixture.Claim{Name: "'data-{{ .Release.Revision }}'"}.YAML(),
			wantCode: dataLoss,
		},
		{
			name:     "a Job is named by the revision",
			template: fixture.JobWithChangedImage{Name: "'j-{{ .Release.Revision }}'"}.YAML(),
		},
		{
			name:     "a Job's image has the revision",
			template: unrelatedEdit + jobWithImageTag("{{ .Release.Revision }}"),
			wantCode: updateRefused,
		},
		{
			name: "an immutable hook that Helm does not delete changes",
			template: fixture.Object{
				Kind:        "ConfigMap",
				Name:        "h",
				Annotations: keptHook,
				Body:        changedImmutableData,
			}.YAML(),
			wantCode: updateRefused,
		},
		{
			name:     "an unchanged Job is replaced with force",
			template: unrelatedEdit + jobWithImageTag("1"),
			mode:     forced,
			wantCode: updateRefused,
		},
		{
			name:     "a StatefulSet is renamed",
			template: fixture.Database{Name: fixture.Changed("a", "b"), Image: "pg"}.YAML(),
			wantCode: dataLoss,
		},
		{
			name:     "a Deployment is renamed beside its claim",
			template: claim + deploymentTemplate{name: fixture.Changed("a", "b")}.yaml(),
		},
	}
}

func TestFindingsAgreeWithHelm(t *testing.T) {
	s := startForHelm4(t)
	noError(t, s.Live.Create(t.Context(), &storagev1.StorageClass{
		Name:                 "fast",
		Provisioner:          "test",
		AllowVolumeExpansion: new(true),
	}))

	for _, tt := range upgradeCases() {
		t.Run(tt.name, func(t *testing.T) {
			template := fixture.Object{Kind: "ConfigMap", Name: "always"}.YAML() + tt.template
			crds := fixture.Files{"charts/web/crds/all.yaml": tt.crdsFolder}
			dir := fixture.FluxRelease{Template: template, Spec: tt.mode.spec}.Files().With(crds).Write(t)

			if got, output := s.upgrade(t, dir, tt); got != tt.wantCode {
				t.Errorf("outcome of helm upgrade = %q, want %q\n%s", got, tt.wantCode, output)
			}

			output, exitCode := fixture.RunCommand(t, dir, "validate", "--fail-on-warning")
			if wantSuccess := tt.wantCode == ""; (exitCode == 0) != wantSuccess {
				t.Errorf("validate exited with %d, want success: %t\n%s", exitCode, wantSuccess, output)
			}
			if !strings.Contains(output, tt.wantCode) {
				t.Errorf("validate did not report %s:\n%s", tt.wantCode, output)
			}
		})
	}
}

func jobWithImageTag(tag string) string {
	return strings.Replace(fixture.JobWithChangedImage{Name: "j"}.YAML(), fixture.Changed("1", "2"), tag, 1)
}

// deploymentTemplate is a Deployment whose empty fields have defaults.
type deploymentTemplate struct{ name, selector, image, spec string }

func (d deploymentTemplate) yaml() string {
	return fixture.Workload{
		Kind:     "Deployment",
		Name:     cmp.Or(d.name, "web"),
		AppLabel: cmp.Or(d.selector, "a"),
		Image:    cmp.Or(d.image, "a"),
		Spec:     d.spec,
	}.YAML()
}

// helmCluster is an API server, and a home folder with its kubeconfig.
type helmCluster struct {
	*world.Server
	home string
}

// startForHelm4 starts an API server and writes its kubeconfig. Without Helm 4, it skips the test.
func startForHelm4(t *testing.T) helmCluster {
	t.Helper()
	version, err := exec.CommandContext(t.Context(), "helm", "version", "--short").Output()
	if err != nil || !strings.HasPrefix(string(version), "v4") {
		t.Skip("helm 4 is not on PATH")
	}

	s := helmCluster{Server: world.StartWith(t, world.Lean()), home: t.TempDir()}
	s.WriteKubeconfig(t, filepath.Join(s.home, "kubeconfig"))
	return s
}

// upgrade installs the old chart with Helm, upgrades to the new one, and returns the code for what happened.
func (s helmCluster) upgrade(t *testing.T, dir string, tt upgradeCase) (code, output string) {
	t.Helper()
	namespace := s.Namespace(t.Context(), t)
	helm := func(verb, revision string) ([]byte, error) {
		cmd := exec.CommandContext(t.Context(), "helm", verb, "web", filepath.Join(dir, revision, "charts/web"),
			"-n", namespace, "--kubeconfig", filepath.Join(s.home, "kubeconfig"), "--disable-openapi-validation")
		cmd.Args = append(cmd.Args, strings.Fields(tt.mode.helmFlags)...)
		cmd.Env = []string{"HOME=" + s.home, "PATH=" + os.Getenv("PATH")}
		return cmd.CombinedOutput()
	}

	// Helm waits until a CRD is established, but a busy API server lists its kind a little later.
	var out []byte
	mayAwaitCRD := func(error) bool { return tt.crdsFolder != "" }
	err := retry.OnError(wait.Backoff{Steps: 10, Duration: time.Second}, mayAwaitCRD, func() (err error) {
		out, err = helm("install", "old")
		return err
	})
	if err != nil {
		t.Fatalf("helm install: %v\n%s", err, out)
	}

	before := s.dataHolders(t, namespace)
	out, err = helm("upgrade", "new")
	after := s.dataHolders(t, namespace)

	switch {
	case err != nil && strings.Contains(string(out), "is invalid"):
		return updateRefused, string(out)
	case err != nil:
		return err.Error(), string(out)
	case slices.ContainsFunc(before, func(name string) bool { return !slices.Contains(after, name) }):
		return dataLoss, string(out)
	case strings.Contains(tt.crdsFolder, "added") && !slices.Contains(after, "field added"):
		return crdNotUpgraded, string(out)
	}
	return "", string(out)
}

// dataHolders names the claims, namespaces, CRDs and CRD fields that are not being deleted.
// It also binds the claims, since no controller runs here.
func (s helmCluster) dataHolders(t *testing.T, namespace string) (names []string) {
	t.Helper()
	claims := &corev1.PersistentVolumeClaimList{}
	sets := &appsv1.StatefulSetList{}
	namespaces := &corev1.NamespaceList{}
	crds := &apiextensionsv1.CustomResourceDefinitionList{}
	for _, list := range []client.ObjectList{claims, sets, namespaces, crds} {
		noError(t, s.Live.List(t.Context(), list, client.InNamespace(namespace)))
	}

	add := func(o client.Object, name string) {
		if o.GetDeletionTimestamp() == nil {
			names = append(names, name)
		}
	}
	for _, claim := range claims.Items {
		claim.Status = corev1.PersistentVolumeClaimStatus{
			Phase:    corev1.ClaimBound,
			Capacity: claim.Spec.Resources.Requests,
		}
		noError(t, s.Live.Status().Update(t.Context(), &claim))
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

// noError ends the test at an error.
func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
