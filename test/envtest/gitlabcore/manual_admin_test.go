package gitlabcore_test

import (
	"bytes"
	"context"
	cryptorand "crypto/rand"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/controller/gitlabcore"
	"github.com/portcullis-operator/portcullis/internal/controller/gitlabsecrets"
	"github.com/portcullis-operator/portcullis/internal/gitlab/status"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/manual"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
)

// manualCharts are the published charts in PUBLISHED_CHARTS, or else their stand-ins.
func manualCharts() fs.FS {
	if folder := os.Getenv("PUBLISHED_CHARTS"); folder != "" {
		return os.DirFS(folder)
	}
	return build.Archives(GinkgoTB(), charts.GitLab(), "10.1.2", "10.2.1", "10.2.4", "10.3.0")
}

var manualWorld = sync.OnceValue(func() *engines.Releases {
	return engines.New(GinkgoTB(), w.Server, build.Catalogue(GinkgoTB(), manualCharts()))
})

// admin is a person with a shell and the manual, who looks after the GitLabCore of examples/gitlab.yaml.
type admin struct {
	playedCluster

	name, dir string
	// releases has the charts of the operator.
	releases *engines.Releases
	// reconciler is nil while another manager runs.
	reconciler *gitlabcore.Reconciler
	secrets    *gitlabsecrets.Reconciler
	events     *events.FakeRecorder
	// admitted is the resource as the webhook's check saw it last, and warnings are what that check said.
	admitted *v2alpha1.GitLabCore
	warnings []string
}

// newAdmin has a namespace with what the manual tells a person to create before the GitLabCore.
func newAdmin(ctx context.Context) *admin {
	GinkgoHelper()
	a := &admin{name: "gitlab", releases: manualWorld(), dir: GinkgoT().TempDir(), events: events.NewFakeRecorder(10000)}
	a.playedCluster = playedCluster{
		namespace: w.Namespace(ctx, GinkgoTB()), files: GinkgoT().TempDir(), ages: map[types.UID]int{}, templates: map[string]string{},
	}
	for _, secret := range [][3]string{
		{"gitlab-postgresql", "password", "first"}, {"gitlab-redis", "password", "first"}, {"gitlab-tls", "tls.crt", "certificate"},
		{"gitlab-object-storage", "connection", "provider: AWS"}, {"gitlab-object-storage", "s3cfg", "[default]"}, {"gitlab-smtp", "password", "first"},
	} {
		a.writeSecret(ctx, secret[0], secret[1], secret[2])
	}
	Expect(clientcmd.WriteToFile(clientcmdapi.Config{
		Clusters: map[string]*clientcmdapi.Cluster{"test": {Server: w.Config.Host, CertificateAuthorityData: w.Config.CAData}},
		AuthInfos: map[string]*clientcmdapi.AuthInfo{
			"test": {ClientCertificateData: w.Config.CertData, ClientKeyData: w.Config.KeyData, Token: w.Config.BearerToken},
		},
		Contexts: map[string]*clientcmdapi.Context{"test": {Cluster: "test", AuthInfo: "test"}}, CurrentContext: "test",
	}, filepath.Join(a.dir, "kubeconfig"))).To(Succeed())
	a.startOperator()
	return a
}

func (a *admin) startOperator() {
	a.reconciler = &gitlabcore.Reconciler{
		Cached: w.Live, Reviewer: a.releases.Reviewer(w.Live), Engine: a.releases.Engine(w.Live, gitlabcore.Manager, a.events), Now: time.Now,
	}
	a.secrets = &gitlabsecrets.Reconciler{
		Client: w.Live, Cached: w.Live, Events: a.events, Random: cryptorand.Reader, Now: time.Now,
		Keys: gitlabsecrets.NewKeyGenerator(1, cryptorand.Reader, time.Now),
	}
}

// installed returns an admin whose instance is Ready. Patches are merged into the example.
func installed(ctx context.Context, version string, patches ...string) *admin {
	GinkgoHelper()
	a := newAdmin(ctx)
	a.create(ctx, version, patches...)
	a.isReady(ctx)
	return a
}

func (a *admin) create(ctx context.Context, version string, patches ...string) {
	GinkgoHelper()
	own := fmt.Sprintf("{metadata: {name: %s, namespace: %s}, spec: {version: {type: Static, minor: null, version: %s}}}", a.name, a.namespace, version)
	core := &v2alpha1.GitLabCore{}
	Expect(json.Unmarshal(merged(slices.Concat([]string{testfile.Text(GinkgoTB(), "../../../examples/gitlab.yaml"), own}, patches)...), core)).To(Succeed())
	Expect(w.Live.Create(ctx, core)).To(Succeed())
	a.settle(ctx)
}

// core is empty while there is none.
func (a *admin) core(ctx context.Context) *v2alpha1.GitLabCore {
	GinkgoHelper()
	core := &v2alpha1.GitLabCore{}
	Expect(client.IgnoreNotFound(w.Live.Get(ctx, client.ObjectKey{Namespace: a.namespace, Name: a.name}, core))).To(Succeed())
	return core
}

// patch merges YAML into the GitLabCore, and lets the operator work.
func (a *admin) patch(ctx context.Context, text string) {
	GinkgoHelper()
	patch, err := yaml.YAMLToJSON([]byte(text))
	Expect(err).NotTo(HaveOccurred())
	Expect(w.Live.Patch(ctx, a.core(ctx), client.RawPatch(types.MergePatchType, patch))).To(Succeed())
	a.settle(ctx)
}

// round lets the webhook's check see a changed spec, reconciles once, and plays the cluster. It reports whether anything moved.
func (a *admin) round(ctx context.Context) bool {
	GinkgoHelper()
	before := a.core(ctx)
	if a.reconciler != nil {
		a.admit(ctx, before)
		req := ctrl.Request{NamespacedName: client.ObjectKey{Namespace: a.namespace, Name: a.name}}
		_, _ = a.reconciler.Reconcile(ctx, req) // The conditions tell of a failure.
		_, _ = a.secrets.Reconcile(ctx, req)
	}
	return a.play(ctx) || a.core(ctx).ResourceVersion != before.ResourceVersion
}

func (a *admin) admit(ctx context.Context, next *v2alpha1.GitLabCore) {
	GinkgoHelper()
	stored := a.admitted
	a.admitted = next
	if stored == nil || stored.UID != next.UID || stored.Generation == next.Generation || next.DeletionTimestamp != nil {
		return
	}
	stored.Status, a.warnings = next.Status, nil
	for _, f := range (&instance{reconciler: a.reconciler}).admitted(ctx, next, stored) {
		Expect(f.Severity).NotTo(Equal("error"), "the webhook refuses the edit: %s", f.Message)
		a.warnings = append(a.warnings, f.Code+": "+f.Message)
	}
}

func (a *admin) settle(ctx context.Context) {
	GinkgoHelper()
	for n := 0; a.round(ctx); n++ {
		Expect(n).To(BeNumerically("<", 80), "the operator does not come to rest: %+v", a.core(ctx).Status)
	}
}

// nextSecond lets the clock move on from the start of the last pod, since Kubernetes records whole seconds.
func (a *admin) nextSecond() {
	time.Sleep(time.Until(a.lastStart.Truncate(time.Second).Add(time.Second)))
}

// No pod runs here, so kubectl exec reads the files of the played pods. The report of portcullis status is made beforehand.
const shellPrelude = `kubectl() {
  case "$*" in
    *" exec "*secrets.yml*) cat "$POD/secrets.yml" ;;
    *" exec "*ssh_host_*) (cd "$POD" && tar -cf - ssh_host_*) ;;
    *" exec "*backup-utility*) command kubectl -n "$2" get "$5" ;;
    *) command kubectl "$@" ;;
  esac
}
portcullis() { test "$1" = status && case "$*" in *json*) cat status.json ;; *) cat status.txt ;; esac; }
`

// run runs a script of the manual in the namespace of the instance while the operator works, and returns its output. Replacements are
// pairs of a placeholder and its value.
func (a *admin) run(ctx context.Context, script string, replacements ...string) string {
	GinkgoHelper()
	script = strings.NewReplacer(append(replacements, "-n gitlab", "-n "+a.namespace, "-n prod", "-n "+a.namespace)...).Replace(script)
	if strings.Contains(script, "portcullis status") {
		text, err := json.Marshal(a.status(ctx))
		Expect(err).NotTo(HaveOccurred())
		a.writeFile("status.json", string(text))
		a.writeFile("status.txt", a.status(ctx).Text(time.Now()))
	}
	a.nextSecond()
	var output bytes.Buffer
	limited, cancel := context.WithTimeout(ctx, 3*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(limited, "bash", "-euo", "pipefail", "-c", shellPrelude+script)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = a.dir, &output, &output, time.Second
	cmd.Env = append(os.Environ(), "KUBECONFIG="+filepath.Join(a.dir, "kubeconfig"), "KUBECACHEDIR="+filepath.Join(a.dir, "cache"), "POD="+a.files,
		"namespace="+a.namespace, "name="+a.name,
		"PATH="+os.Getenv("KUBEBUILDER_ASSETS")+string(os.PathListSeparator)+os.Getenv("PATH"))
	ended := make(chan error, 1)
	go func() { ended <- cmd.Run() }()
	for {
		select {
		case err := <-ended:
			Expect(err).NotTo(HaveOccurred(), "%s\n%s\n%+v", script, &output, a.core(ctx).Status.Conditions)
			a.settle(ctx)
			return output.String()
		case <-time.After(500 * time.Millisecond):
			a.round(ctx)
		}
	}
}

// follow runs every script under a heading of a page.
func (a *admin) follow(ctx context.Context, page, heading string, replacements ...string) string {
	GinkgoHelper()
	var output strings.Builder
	for _, script := range scriptsOf(page, heading) {
		output.WriteString(a.run(ctx, script, replacements...))
	}
	return output.String()
}

func scriptsOf(page, heading string) []string {
	GinkgoHelper()
	scripts := manual.Procedures(GinkgoTB(), "../../../docs/gitlab/"+page)[heading]
	Expect(scripts).NotTo(BeEmpty(), "%s has no commands under %q", page, heading)
	return scripts
}

// obey runs the command that a message ends with.
func (a *admin) obey(ctx context.Context, message string) {
	GinkgoHelper()
	Expect(message).To(ContainSubstring("kubectl "))
	a.run(ctx, message[strings.LastIndex(message, "kubectl "):])
}

func (a *admin) writeFile(name, text string) {
	GinkgoHelper()
	Expect(os.WriteFile(filepath.Join(a.dir, name), []byte(text), 0o600)).To(Succeed())
}

func (a *admin) says(ctx context.Context, conditionType string, holds metav1.ConditionStatus, reason string) string {
	GinkgoHelper()
	return says(a.core(ctx), conditionType, holds, reason)
}

func (a *admin) isReady(ctx context.Context) {
	GinkgoHelper()
	a.says(ctx, v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
	Expect(a.core(ctx).Status.Conditions).NotTo(ContainElement(HaveField("Type", v2alpha1.ConditionRestartRequired)))
}

func (a *admin) status(ctx context.Context) status.Report {
	GinkgoHelper()
	report, err := status.Read(ctx, liveLister{}, status.Query{Namespace: a.namespace, Name: a.name})
	Expect(err).NotTo(HaveOccurred())
	return report
}

type liveLister struct{}

func (liveLister) List(ctx context.Context, resource schema.GroupVersionResource, namespace string, options metav1.ListOptions) (*unstructured.UnstructuredList, error) {
	gvk, err := w.Live.RESTMapper().KindFor(resource)
	if err != nil {
		return nil, err
	}
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(gvk.GroupVersion().WithKind(gvk.Kind + "List"))
	selector, err := labels.Parse(options.LabelSelector)
	if err != nil {
		return nil, err
	}
	return list, w.Live.List(ctx, list, client.InNamespace(namespace), client.MatchingLabelsSelector{Selector: selector})
}

// object reads an object of the namespace, and fails without it.
func (a *admin) object(ctx context.Context, name string, into client.Object) {
	GinkgoHelper()
	Expect(w.Live.Get(ctx, client.ObjectKey{Namespace: a.namespace, Name: name}, into)).To(Succeed())
}

func (a *admin) webservice(ctx context.Context) *appsv1.Deployment {
	GinkgoHelper()
	d := &appsv1.Deployment{}
	a.object(ctx, a.name+"-webservice-default", d)
	return d
}

// closedWindow is a patch for a maintenance window that opens in about twelve hours.
func closedWindow() string {
	return fmt.Sprintf(`spec: {upgrade: {window: {schedule: "0 %d * * *", duration: 1h}}}`, time.Now().UTC().Add(12*time.Hour).Hour())
}
