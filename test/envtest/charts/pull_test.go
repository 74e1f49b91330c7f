//go:build bridge

// Package charts_test runs the manager with a chart repository. It is a program of its own, since a process has room for
// the controllers of one manager.
package charts_test

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/packet"
	"helm.sh/helm/v3/pkg/provenance"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/operator"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

func TestMain(m *testing.M) { world.Main(m) }

// TestAnInstanceRunsAChartFromARepository: an instance that follows releases gets the newest one, although the image has an
// older one only, and from then on the webhook checks values against it.
func TestAnInstanceRunsAChartFromARepository(t *testing.T) {
	address, keyring := repository(t, "10.5.0")
	must(t, os.Rename(keyring, keyring+".later"))
	installed := world.Install(t, build.Archives(t, charts.GitLab(), "10.4.1"), func(o *operator.Options) {
		o.ChartPull = operator.ChartPull{Repository: address, AllowHTTP: true, Keyring: keyring, CacheFolder: t.TempDir(), CacheTTL: time.Hour}
	})
	ctx := t.Context()
	core := build.GitLabCore(func(c *v2alpha1.GitLabCore) {
		c.Namespace, c.Spec.Version = installed.Namespace(ctx, t), v2alpha1.VersionSpec{Type: v2alpha1.VersionLatest, Major: 10}
		c.Spec.Chart = &v2alpha1.Chart{Values: build.Values(build.MinimalValues)}
	})
	var warnings strings.Builder
	config := rest.CopyConfig(installed.Config)
	config.WarningHandler, config.WarningHandlerWithContext = rest.NewWarningWriter(&warnings, rest.WarningWriterOptions{}), nil
	warned, err := client.New(config, client.Options{Scheme: installed.Live.Scheme()})
	must(t, err)
	await(t, core, func() bool { // Without a signing key, the apply names the setting.
		return warned.Create(ctx, core.DeepCopy(), client.DryRunAll) == nil && strings.Contains(warnings.String(), "set DYNAMIC_CHART_KEYRING")
	})
	must(t, os.Rename(keyring+".later", keyring))

	await(t, core, func() bool { return installed.Live.Create(ctx, core) == nil })
	await(t, core, func() bool {
		return installed.Live.Get(ctx, client.ObjectKeyFromObject(core), core) == nil && core.Status.Version == "10.5.0"
	})
	patch := client.MergeFrom(core.DeepCopy())
	core.Spec.Chart = &v2alpha1.Chart{Values: build.Values(`{"global":{"hosts":{"https":"perhaps"}}}`)}
	if err := installed.Live.Patch(ctx, core, patch); err == nil || !strings.Contains(err.Error(), "spec.chart.values.global.hosts.https") {
		t.Errorf("values that the pulled chart refuses: %v", err)
	}
}

// repository serves one signed version of the GitLab chart and returns its address and a keyring.
func repository(t *testing.T, version string) (address, keyring string) {
	t.Helper()
	key, err := openpgp.NewEntity("Charts", "", "charts@example.com", &packet.Config{Algorithm: packet.PubKeyAlgoEdDSA})
	must(t, err)
	folder := t.TempDir()
	must(t, charts.GitLab().WriteArchives(folder, version))
	name := "gitlab-" + version + ".tgz"
	archive, err := os.ReadFile(filepath.Join(folder, name))
	must(t, err)
	signature, err := (&provenance.Signatory{Entity: key}).ClearSign(filepath.Join(folder, name))
	must(t, err)
	index := fmt.Sprintf("apiVersion: v1\nentries:\n  gitlab:\n  - version: %s\n    digest: %x\n    urls: [%s]\n", version, sha256.Sum256(archive), name)
	must(t, os.WriteFile(filepath.Join(folder, name+".prov"), []byte(signature), 0o600))
	must(t, os.WriteFile(filepath.Join(folder, "index.yaml"), []byte(index), 0o600))
	server := httptest.NewServer(http.FileServer(http.Dir(folder)))
	t.Cleanup(server.Close)
	keyring = filepath.Join(t.TempDir(), "keyring")
	file, err := os.Create(keyring)
	must(t, err)
	must(t, key.Serialize(file))
	must(t, file.Close())
	return server.URL, keyring
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// await polls until something holds.
func await(t *testing.T, core *v2alpha1.GitLabCore, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !holds(); time.Sleep(200 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("gave up waiting; the status is %+v", core.Status)
		}
	}
}
