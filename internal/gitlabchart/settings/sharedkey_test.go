package settings

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The user knows what the shared key holds, and follows the fix for that content. Each reader must then get its format.
func TestEitherFixOfASharedSecretKeyCorrectsTheWrongField(t *testing.T) {
	const sharing = `
global: {appConfig: {object_store: {enabled: true, connection: {secret: storage, key: shared}}}}
gitlab: {toolbox: {enabled: true, backups: {objectStorage: {config: {secret: storage, key: shared}}}}}`
	needs := map[string]string{
		"global.appConfig.object_store.connection":    "a Rails connection",
		"gitlab.toolbox.backups.objectStorage.config": "an s3cmd file",
	}
	formatByExample := map[string]string{"provider: AWS": "a Rails connection", "access_key = ...": "an s3cmd file"}
	advice := regexp.MustCompile(`^point (.+?) to a key that holds .*?"(.+?)"`)

	for _, content := range needs {
		t.Run(content, func(t *testing.T) {
			faults := releaseWith(t, sharing).checkSharedSecretKeys()
			if len(faults) != 1 {
				t.Fatalf("findings = %v, want one", faults)
			}
			fault := faults[0]
			condition := "if the key holds " + content
			i := slices.IndexFunc(fault.Fixes, func(fix finding.Fix) bool { return fix.When == condition })
			if i < 0 {
				t.Fatalf("fixes = %v, want one for %s", fault.Fixes, content)
			}

			match := advice.FindStringSubmatch(fault.Fixes[i].Do)
			field := strings.TrimPrefix(strings.Replace(match[1], "this field", fault.Field, 1), "values.")
			tree := parseValues(t, sharing)
			mapOf(values.At(tree, strings.Split(field, ".")...))["key"] = "new"
			secret := map[string]string{"shared": content, "new": formatByExample[match[2]]}

			for reader, want := range needs {
				key := fmt.Sprint(values.At(tree, strings.Split(reader+".key", ".")...))
				if got := secret[key]; got != want {
					t.Errorf("%s gets %q, want %s", reader, got, want)
				}
			}
		})
	}
}
