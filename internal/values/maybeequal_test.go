package values_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestMayBeEqual(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want bool
	}{
		{"", "", true},
		{"data", "data-2", false},
		{"${CLAIM}", "data", true},
		{"${CLAIM}", "", true},
		{"${STAGE}-cache", "prod-cache", true},
		{"${STAGE}-cache", "data", false},
		{"${STAGE}-cache", "${STAGE}-data", false},
		{"${STAGE}-cache", "${STAGE}-redis-cache", false},
		{"${APP}", "${APP}-data", false},
		{"${APP}", "${APP}", true},
		{"${STAGE}-cache", "shop-${USE}", true},
		{"${NAME:=${STAGE}-cache}", "data", true},
		{"web-⟦name⟧", "web-1", true},
		{"web-⟦name⟧", "db-1", false},
		{"ENC[AES256_GCM,data:YQ==,type:str]", "data", true},
	} {
		if values.MayBeEqual(c.a, c.b) != c.want || values.MayBeEqual(c.b, c.a) != c.want {
			t.Errorf("MayBeEqual(%q, %q) is not %v in both orders", c.a, c.b, c.want)
		}
	}
}
