package build

import (
	"fmt"
	"strings"
	"testing"
)

// Kustomize's own error quotes the invalid line, which may hold a password.
func TestEnvFileThatIsNotUTF8IsReportedWithoutItsContent(t *testing.T) {
	files := map[string]string{
		"apps/kustomization.yaml": "secretGenerator: [{name: s, envs: [s.env]}]\n",
		"apps/s.env":              "PASSWORD=hunter\xe9two\n",
	}

	result := buildOf(t, files, "apps")

	messages := fmt.Sprint(result.Skipped, result.Problems)
	if want := "not UTF-8"; !strings.Contains(messages, want) {
		t.Errorf("messages = %q, want it to contain %q", messages, want)
	}
	if strings.Contains(messages, "hunter") {
		t.Errorf("messages = %q, want them not to reveal the password", messages)
	}
}
