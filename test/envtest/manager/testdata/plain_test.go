package platform_test

import (
	"context"
	"errors"
	"io/fs"
	"log"
	"os"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/webhooktest"
)

var (
	env = &envtest.Environment{ControlPlaneStartTimeout: 2 * time.Minute, ControlPlaneStopTimeout: time.Minute}
	k8s client.Client
)

func TestMain(m *testing.M) {
	config, err := env.Start()
	if err != nil {
		log.Fatal(err)
	}
	defer env.Stop()
	scheme := runtime.NewScheme()
	if err = v2alpha1.AddToScheme(scheme); err == nil {
		k8s, err = client.New(config, client.Options{Scheme: scheme})
	}
	if err != nil {
		log.Panic(err)
	}
	m.Run()
}

func gitlab(name, values string) *v2alpha1.GitLabCore {
	core := &v2alpha1.GitLabCore{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name}}
	if err := yaml.Unmarshal([]byte(`
version: {type: Static, version: 10.5.0}
hostname: gitlab.example.com
postgresql: {host: postgresql, passwordSecretRef: {name: postgresql, key: password}}
redis: {host: redis, passwordSecretRef: {name: redis, key: password}}
objectStorage: {connectionSecretRef: {name: storage, key: connection}}
chart: {values: `+values+`}`), &core.Spec); err != nil {
		log.Panic(err)
	}
	return core
}

func TestWithTheControllers(t *testing.T) {
	var core *v2alpha1.GitLabCore
	// Twice, as two tests of one suite would.
	for _, name := range []string{"first", "second"} {
		stop, err := webhooktest.Start(t.Context(), env, webhooktest.Options{Charts: os.DirFS("charts"), Controllers: true})
		if err != nil {
			t.Fatal(err)
		}
		core = gitlab(name, `{"global": {"psql": {"database": "`+name+`"}}}`)
		if err := k8s.Create(t.Context(), core); err != nil {
			t.Fatal(err)
		}
		err = wait.PollUntilContextTimeout(t.Context(), 100*time.Millisecond, 2*time.Minute, true, func(ctx context.Context) (bool, error) {
			err := k8s.Get(ctx, client.ObjectKeyFromObject(core), core)
			return core.Status.TargetVersion == "10.5.0", err
		})
		if err != nil {
			t.Errorf("the controller did not report: %v", err)
		}
		err = k8s.Patch(t.Context(), core, client.RawPatch(types.MergePatchType, []byte(`{"spec": {"version": {"version": "10.9.9"}}}`)))
		if err == nil || !strings.Contains(err.Error(), "[VersionUnavailable]") {
			t.Errorf("a chart that is not there: %v", err)
		}
		if err := stop(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestAMissingFolderOfCharts(t *testing.T) {
	_, err := webhooktest.Start(t.Context(), env, webhooktest.Options{Charts: os.DirFS("chrats")})
	if !errors.Is(err, fs.ErrNotExist) || !strings.Contains(err.Error(), `"chrats"`) {
		t.Errorf("got %v", err)
	}
}
