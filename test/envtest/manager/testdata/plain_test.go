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

// Two tests of one suite may each start and stop the operator.
func TestControllersAndWebhooksWorkAfterEachStart(t *testing.T) {
	options := webhooktest.Options{Charts: os.DirFS("charts"), Controllers: true}

	for _, name := range []string{"first", "second"} {
		stop, err := webhooktest.Start(t.Context(), env, options)
		if err != nil {
			t.Fatalf("%s Start() error = %v", name, err)
		}

		core := gitlab(name, `{"global": {"psql": {"database": "`+name+`"}}}`)
		if err := k8s.Create(t.Context(), core); err != nil {
			t.Fatal(err)
		}
		if err := waitForTargetVersion(t.Context(), core, "10.5.0"); err != nil {
			t.Errorf("%s start: status.targetVersion = %q, want 10.5.0: %v", name, core.Status.TargetVersion, err)
		}

		toMissingChart := client.RawPatch(types.MergePatchType, []byte(`{"spec": {"version": {"version": "10.9.9"}}}`))
		err = k8s.Patch(t.Context(), core, toMissingChart)
		if err == nil || !strings.Contains(err.Error(), "[VersionUnavailable]") {
			t.Errorf("%s start: Patch() error = %v, want VersionUnavailable", name, err)
		}

		if err := stop(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestStartNamesAMissingChartFolder(t *testing.T) {
	_, err := webhooktest.Start(t.Context(), env, webhooktest.Options{Charts: os.DirFS("chrats")})

	if !errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("Start() error = %v, want %v", err, fs.ErrNotExist)
	}
	if !strings.Contains(err.Error(), `"chrats"`) {
		t.Errorf("Start() error = %v, want it to name the folder", err)
	}
}

// waitForTargetVersion reads core until the controller reports the version.
func waitForTargetVersion(ctx context.Context, core *v2alpha1.GitLabCore, version string) error {
	isReported := func(ctx context.Context) (bool, error) {
		err := k8s.Get(ctx, client.ObjectKeyFromObject(core), core)
		return core.Status.TargetVersion == version, err
	}
	return wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, 2*time.Minute, true, isReported)
}

// gitlab returns a valid GitLabCore with the given chart values.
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
