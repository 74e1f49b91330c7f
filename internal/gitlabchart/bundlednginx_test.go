package gitlabchart

import "testing"

func TestOnlyAClassWithAnotherControllersNameCountsAsForeign(t *testing.T) {
	tests := []struct {
		class string
		want  bool
	}{
		{class: "traefik", want: true},
		{class: "gce-internal", want: true},
		{class: "webapprouting.kubernetes.azure.com", want: true},
		{class: "public"},
		{class: "nginx"},
		{class: "azure-nginx"},
		{class: "gitlab-azure"},
		{class: "metalb"},
	}
	for _, tt := range tests {
		t.Run(tt.class, func(t *testing.T) {
			if got := namesOtherController(tt.class); got != tt.want {
				t.Errorf("namesOtherController() = %t, want %t", got, tt.want)
			}
		})
	}
}
