package convention

import "testing"

func TestANameCountsOnlyAsAWhole(t *testing.T) {
	for file, want := range map[string]bool{
		"patches/web.yaml": true, "prod/web-patch.yaml": true, "patch.yaml": true, "patch_1.yaml": true, "patch2.yaml": true,
		"dispatcher/web.yaml": false, "dispatch.yaml": false, "patch-manager/web.yaml": false, "patchwork.yaml": false,
	} {
		if IsPatch(file) != want {
			t.Errorf("IsPatch(%q) = %v", file, !want)
		}
	}
	for folder, want := range map[string]bool{"docs": true, "a/examples/b": true, "paperless-docs": false, "hackathon": false} {
		if Samples.In(folder) != want {
			t.Errorf("Samples.In(%q) = %v", folder, !want)
		}
	}
}
