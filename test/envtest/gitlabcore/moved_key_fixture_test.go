package gitlabcore_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"sync"
	"testing/fstest"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
)

// This file has two charts between which two keys move, as the Gateway's keys did between 9.10 and 9.11.
// The old chart ignores the new keys, and the new chart refuses the old keys.

const (
	chartWithOldKey = "10.2.4"
	chartWithNewKey = "10.3.0"

	doorAddress = "203.0.113.10"
	oldKey      = "door: {address: " + doorAddress + "}"
	newKey      = "entrance: {address: " + doorAddress + "}"
	// withoutOldKey is the merge patch that removes oldKey.
	withoutOldKey = "spec: {chart: {values: {door: null}}}"
	// movedKey is the merge patch from oldKey to newKey.
	movedKey = "spec: {chart: {values: {door: null, " + newKey + "}}}"

	doorConfigMap = `
apiVersion: v1
kind: ConfigMap
metadata: {name: {{ .Release.Name }}-door}
data:
  address: {{ (.Values.%s).address | default "none" | quote }}
  volume: {{ (.Values.%s).volume | default 12 | quote }}
`
	refuseOldKeys = `{{ if .Values.door }}{{ fail "door has moved to entrance" }}{{ end }}
{{ if .Values.bell }}{{ fail "bell has moved to chime" }}{{ end }}`
)

var chartsWithMovedKey = sync.OnceValue(func() fstest.MapFS {
	return fstest.MapFS{
		"gitlab-" + chartWithOldKey + ".tgz": standInWith(chartWithOldKey, fmt.Sprintf(doorConfigMap, "door", "bell")),
		"gitlab-" + chartWithNewKey + ".tgz": standInWith(
			chartWithNewKey, refuseOldKeys+fmt.Sprintf(doorConfigMap, "entrance", "chime")),
	}
})

var releasesWithMovedKey = sync.OnceValue(func() *engines.Releases {
	return engines.New(GinkgoTB(), w.Server, build.Catalogue(GinkgoTB(), chartsWithMovedKey()))
})

// standInWith returns the archive of a stand-in chart with one more template. Like a published chart, it has no
// schema that refuses an unknown key.
func standInWith(version, template string) *fstest.MapFile {
	GinkgoHelper()
	archive, err := charts.Archive(version)
	Expect(err).NotTo(HaveOccurred())
	standIn, err := loader.LoadArchive(bytes.NewReader(archive))
	Expect(err).NotTo(HaveOccurred())

	standIn.Schema = nil
	standIn.Templates = append(standIn.Templates, &helmchart.File{Name: "templates/door.yaml", Data: []byte(template)})
	file, err := chartutil.Save(standIn, GinkgoT().TempDir())
	Expect(err).NotTo(HaveOccurred())
	archive, err = os.ReadFile(file)
	Expect(err).NotTo(HaveOccurred())

	return &fstest.MapFile{Data: archive}
}

// runningWithOldKey installs the old chart with the old key, as runningWithSources does.
func runningWithOldKey(ctx context.Context, patches ...string) *twin {
	GinkgoHelper()
	patches = append([]string{"spec: {chart: {values: {" + oldKey + "}}}"}, patches...)
	return runningWithSources(ctx, releasesWithMovedKey(), chartWithOldKey, patches...)
}

// runningWithSources installs a chart version. The instance has the ConfigMap "values" in valuesFrom, and the
// ConfigMap "version" names the running chart. Patches are merged into the GitLabCore.
func runningWithSources(ctx context.Context, releases *engines.Releases, version string, patches ...string) *twin {
	GinkgoHelper()
	t := &twin{administrator: newAdmin(ctx)}
	t.releases = releases
	t.startOperator()

	contents := map[string]map[string]string{"values": {"values.yaml": "{}"}, "version": {"version": version}}
	for name, data := range contents {
		source := &corev1.ConfigMap{ObjectMeta: objectMeta(t.namespace, name), Data: data}
		source.Labels = map[string]string{"operator.gitlab.com/config-source": "true"}
		mustCreate(ctx, source)
	}

	const sources = "spec: {chart: {valuesFrom: [{kind: ConfigMap, name: values}]}}"
	t.createAndSettle(ctx, version, append([]string{sources}, patches...)...)
	t.expectReady(ctx)
	return t
}

// useVersionRef is the patch that takes the version from the ConfigMap "version".
const useVersionRef = "spec: {version: {version: null, versionRef: {kind: ConfigMap, name: version, key: version}}}"

// writeNextVersion puts the new chart into the ConfigMap "version".
func writeNextVersion(ctx context.Context, t *twin) { t.writeVersion(ctx, chartWithNewKey) }

func (t *twin) writeVersion(ctx context.Context, version string) {
	GinkgoHelper()
	source := &corev1.ConfigMap{ObjectMeta: objectMeta(t.namespace, "version")}
	mustPatch(ctx, source, "data: {version: "+version+"}")
}

// expectDoorOnChart expects a chart to run, and the live object to have the address that both keys name.
func (t *twin) expectDoorOnChart(ctx context.Context, version string) {
	GinkgoHelper()
	door := &corev1.ConfigMap{}
	t.mustGet(ctx, "gitlab-door", door)
	Expect(door.Data).To(HaveKeyWithValue("address", doorAddress))
	Expect(t.core(ctx).Status.Version).To(Equal(version))
}
