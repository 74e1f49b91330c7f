package hazard_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
)

func TestAStatefulSetIsReplacedOnlyIfThatAchievesTheChange(t *testing.T) {
	const (
		manifest = `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {
  serviceName: headless, selector: {matchLabels: {app: a}}, persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain},
  volumeClaimTemplates: [{metadata: {name: data}, spec: {
    storageClassName: slow, accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}}]}}`
		stop   = "kubectl delete statefulset db"
		orphan = stop + " --cascade=orphan"
	)
	edited := func(edits []string) *unstructured.Unstructured {
		obj := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(strings.NewReplacer(edits...).Replace(manifest)), obj); err != nil {
			t.Fatal(err)
		}
		return obj
	}
	deletesClaims := []string{"Retain", "Delete"}

	for name, c := range map[string]struct {
		before, after  []string
		command        string
		expands, moves bool
	}{
		"larger":                     {after: []string{"2Gi", "10Gi"}, command: orphan, expands: true},
		"larger, with a default":     {after: []string{"2Gi", "10Gi", "slow", "slow, volumeMode: Filesystem"}, command: orphan, expands: true},
		"larger, with whenDeleted":   {before: deletesClaims, after: []string{"2Gi", "10Gi"}, command: orphan, expands: true},
		"larger, with a selector":    {after: []string{"2Gi", "10Gi", "app: a", "app: b"}, command: stop, expands: true},
		"larger, with another class": {after: []string{"2Gi", "10Gi", "slow", "fast"}, moves: true},
		"class in an annotation":     {after: []string{"name: data", "name: data, annotations: {volume.beta.kubernetes.io/storage-class: fast}"}, moves: true},
		"smaller":                    {after: []string{"2Gi", "900Mi"}, moves: true},
		"access mode":                {after: []string{"Once", "Many"}, moves: true},
		"labels of the claims":       {after: []string{"name: data", "name: data, labels: {a: b}"}, command: orphan},
		"Service":                    {after: []string{"headless", "other"}, command: stop},
		"further claim":              {after: []string{"Templates: [", "Templates: [{metadata: {name: logs}}, "}, command: stop},
		"renamed claim":              {after: []string{"name: data", "name: files"}},
		"selector, with whenDeleted": {before: deletesClaims, after: []string{"app: a", "app: b"}},
	} {
		got := hazard.ReplacementOf(edited(c.before), edited(c.after))
		expands := len(got.ClaimSteps) > 0
		moves := strings.HasPrefix(got.Alternative, "move the data")
		if got.Command != c.command || expands != c.expands || moves != c.moves {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
