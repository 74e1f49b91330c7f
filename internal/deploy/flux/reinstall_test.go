package flux

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestReinstallFieldNamesTheChangeThatMakesFluxReinstallARelease(t *testing.T) {
	before := Installation{
		Resource: manifest.Of(t, "metadata: {namespace: a}, spec: {}"),
		Key:      object.ReleaseKey{Namespace: "a", Name: "web"},
		Chart:    "web",
	}

	tests := []struct {
		name     string
		newSpec  string
		newKey   object.ReleaseKey
		newChart string
		want     string // Empty if the release is upgraded in place.
	}{
		{
			name:     "upgrades if the defaults are only spelled out",
			newSpec:  "releaseName: web, storageNamespace: a",
			newKey:   object.ReleaseKey{Namespace: "a", Name: "web"},
			newChart: "web",
		},
		{
			name:     "reinstalls for another release name",
			newSpec:  "releaseName: shop",
			newKey:   object.ReleaseKey{Namespace: "a", Name: "shop"},
			newChart: "web",
			want:     "spec.releaseName",
		},
		{
			name:     "reinstalls for another target namespace",
			newSpec:  "targetNamespace: b",
			newKey:   object.ReleaseKey{Namespace: "b", Name: "b-web"},
			newChart: "web",
			want:     "spec.targetNamespace",
		},
		{
			name:     "reinstalls for another storage namespace",
			newSpec:  "storageNamespace: b",
			newKey:   object.ReleaseKey{Namespace: "a", Name: "web"},
			newChart: "web",
			want:     "spec.storageNamespace",
		},
		{
			name:     "reinstalls for another chart",
			newKey:   object.ReleaseKey{Namespace: "a", Name: "web"},
			newChart: "shop",
			want:     "spec.chart.spec.chart",
		},
		{
			name:     "reinstalls for a reference to another chart",
			newSpec:  "chartRef: {name: shop}",
			newKey:   object.ReleaseKey{Namespace: "a", Name: "web"},
			newChart: "shop",
			want:     "spec.chartRef.name",
		},
		{
			name:     "upgrades to another chart with InPlaceUpdate",
			newSpec:  "upgrade: {chartNameChangeStrategy: InPlaceUpdate}",
			newKey:   object.ReleaseKey{Namespace: "a", Name: "web"},
			newChart: "shop",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			after := Installation{
				Resource: manifest.Of(t, "metadata: {namespace: a}, spec: {"+tt.newSpec+"}"),
				Key:      tt.newKey,
				Chart:    tt.newChart,
			}

			if got := ReinstallField(before, after); got != tt.want {
				t.Errorf("ReinstallField() = %q, want %q", got, tt.want)
			}
		})
	}
}
