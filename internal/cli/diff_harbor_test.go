package cli_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// Any part of an address but its host may be a token. Here the token is the word MARKED.
func TestDiffShowsOnlyTheHostOfAWebhook(t *testing.T) {
	shop := projectYAML("shop")
	addresses := []string{
		"https://chat.example.com/hooks/MARKED",
		"https://chat.example.com/api/v1/events?room=MARKED",
		"https://chat.example.com#MARKED",
		"https://MARKED@chat.example.com",
		"http://chat.example.com:8080/MARKED/post",
	}

	for _, address := range addresses {
		tests := []struct {
			name          string
			before, after string
			wantShown     []string
		}{
			{
				name:  "added",
				after: webhookTo(address),
				// The description is not masked, although it repeats the path of an address.
				wantShown: []string{"chat.example.com", "api/v1/events"},
			},
			{
				name:      "edited at its end",
				before:    webhookTo(address + "1"),
				after:     webhookTo(address + "2"),
				wantShown: []string{"chat.example.com"},
			},
			{
				name:      "replaced",
				before:    webhookTo(address),
				after:     webhookTo("https://other.example.com"),
				wantShown: []string{"chat.example.com"},
			},
		}

		for _, tt := range tests {
			files := repoFiles{
				"old/harbor.yaml": shop + tt.before,
				"new/harbor.yaml": shop + tt.after,
			}
			for _, format := range []string{"text", "markdown", "json"} {
				t.Run(address+" "+tt.name+" as "+format, func(t *testing.T) {
					exitCode, output := runInTempDir(t, files, "diff --base DIR/old DIR/new -o "+format)

					expectExitCode(t, exitCode, cli.ExitOK, output)
					expectContains(t, output, tt.wantShown...)
					expectOmits(t, output, "MARKED")
				})
			}
		}
	}
}

// webhookTo returns a WebhookPolicy of the project shop with one target.
func webhookTo(address string) string {
	spec := "projectRef: {name: shop}, description: api/v1/events, eventTypes: [PUSH_ARTIFACT], " +
		"targets: [{type: http, address: '" + address + "'}]"
	return harborYAML("WebhookPolicy", "chat", spec)
}
