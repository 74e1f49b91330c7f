package cli_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// exitChangesPlanned is the exit code of --detailed-exitcode for a plan with changes.
const exitChangesPlanned = 3

// Each secret, in Harbor and in the resources, contains the word MARKED, which no output may have.
// The old values are those of startShopHarbor, below. Each case also has the unchanged project shop.
func TestAPlanShowsValuesButNoSecret(t *testing.T) {
	harbor, shop := startShopHarbor(t), projectYAML("shop")
	bobWithRole := func(role string) string {
		return harborYAML("Member", "bob",
			"projectRef: {name: shop}, memberUser: {username: bob}, role: "+role)
	}

	newAdmin := harborYAML("Member", "eve",
		"projectRef: {name: shop}, memberUser: {username: eve}, role: admin")
	// Its value is MARKED-2 in base64.
	secret := `apiVersion: v1
kind: Secret
metadata: {name: values, namespace: registry}
data: {value: TUFSS0VELTI=}
`

	tests := []struct {
		name         string
		resources    string
		flags        string
		wantExitCode int
		wantOutput   string
	}{
		{
			name:      "shows a changed role",
			resources: bobWithRole("admin"),
			wantOutput: "changes: role\n" +
				"             ~ role: guest -> admin\n",
		},
		{
			name:       "shows a changed role in Markdown",
			resources:  bobWithRole("admin"),
			flags:      "-o markdown",
			wantOutput: "| `~ role: guest -> admin` |",
		},
		{
			name:       "shows a changed role in JSON",
			resources:  bobWithRole("admin"),
			flags:      "-o json",
			wantOutput: `"new": "admin"`,
		},
		{
			name:      "shows the fields of a new member",
			resources: newAdmin,
			wantOutput: "create     Member registry/eve\n" +
				"             + memberUser.username: \"eve\"\n" +
				"             + projectRef: shop\n" +
				"             + role: admin\n",
		},
		{
			name:       "shows the fields of a new member in Markdown",
			resources:  newAdmin,
			flags:      "-o markdown",
			wantOutput: "<br>`+ role: admin` |",
		},
		{
			name:      "shows the fields of a new project",
			resources: projectYAML("web", "public: true, storage_limit: 5000000000"),
			wantOutput: "+ public: true\n" +
				"             + storage_limit: 5000000000\n",
		},
		{
			name: "shows the quota of a new project",
			resources: projectYAML("web") +
				harborYAML("Quota", "web", "projectRef: {name: web}, hard: {storage: 7}"),
			wantOutput: "+ hard.storage: 7\n",
		},
		{
			name:       "shows the permissions of a new robot",
			resources:  projectYAML("web") + robot{name: "ci", project: "web"}.yaml(),
			wantOutput: "+ permissions: project web: repository pull\n",
		},
		{
			name: "shows that a new user is an administrator",
			resources: harborYAML("User", "eve",
				"email: eve@example.com, sysadmin: true, passwordSecretRef: {name: values, key: value}"),
			wantOutput: "+ sysadmin: true\n",
		},
		{
			name: "masks the path and header of a new webhook",
			resources: harborYAML("WebhookPolicy", "new",
				"projectRef: {name: shop}, eventTypes: [PUSH_ARTIFACT], "+
					"targets: [{type: http, address: 'https://new.example.com/MARKED', "+
					"authHeaderSecretRef: {name: values, key: value}}]"),
			flags:      "--existing DIR/secret.yaml --default-creation-policy CreateOrAdopt",
			wantOutput: "+ targets: http https://new.example.com/[masked] Default authHeader=[masked]\n",
		},
		{
			name: "masks the certificate of a new registry",
			resources: harborYAML("Registry", "new",
				"type: harbor, url: 'https://new.example.com', caCertificateRef: {name: values, key: value}"),
			wantOutput: "+ credential or caCertificate: [masked]\n" +
				"             + name: \"new\"\n" +
				"             + type: \"harbor\"\n",
		},
		{
			name: "shows the parameters of a schedule",
			resources: harborYAML("GCSchedule", "gc",
				"schedule: {type: Custom, cron: '0 0 4 * * 6'}, parameters: {delete_untagged: true}"),
			wantOutput: "+ parameters.delete_untagged: true\n",
		},
		{
			name: "shows the metadata of a proxy cache",
			resources: harborYAML("Registry", "hub", "type: harbor, url: 'https://hub.example.org'") +
				projectYAML("cache", "registryRef: {name: hub}, metadata: {proxy_speed_kb: '64'}"),
			wantOutput: "+ metadata.proxy_speed_kb: 64\n",
		},
		{
			name: "shows that a retention policy is a dry run",
			resources: projectYAML("web") +
				harborYAML("RetentionPolicy", "web",
					"projectRef: {name: web}, dryRun: true, rules: [{template: always}]"),
			wantOutput: "+ dryRun: true\n",
		},
		{
			name: "refuses an invalid address without printing it",
			resources: harborYAML("WebhookPolicy", "new",
				"projectRef: {name: shop}, eventTypes: [PUSH_ARTIFACT], "+
					"targets: [{type: slack, address: hooks.example.com/MARKED}]"),
			wantExitCode: cli.ExitFaults,
			wantOutput:   "address",
		},
		{
			name:         "has a detailed exit code for changes",
			resources:    bobWithRole("admin"),
			flags:        "--detailed-exitcode",
			wantExitCode: exitChangesPlanned,
		},
		{
			name:       "has a detailed exit code for no changes",
			resources:  bobWithRole("guest"),
			flags:      "--detailed-exitcode",
			wantOutput: "2 unchanged",
		},
		{
			name:         "has a detailed exit code for an error beside changes",
			resources:    bobWithRole("owner") + projectYAML("web"), // Harbor has no such role.
			flags:        "--detailed-exitcode",
			wantExitCode: cli.ExitFaults,
		},
		{
			name: "masks both addresses of a changed webhook",
			resources: harborYAML("WebhookPolicy", "chat",
				"projectRef: {name: shop}, eventTypes: [PUSH_ARTIFACT], "+
					"targets: [{type: http, address: 'https://u:MARKED@other.example.com/MARKED?t=MARKED', "+
					"skipCertVerify: true}]"),
			wantOutput: "- targets: http https://chat.example.com/[masked] Default authHeader=[masked]\n" +
				"             + targets: http https://[masked]@other.example.com/[masked] Default skipCertVerify\n",
		},
		{
			name:       "masks the login in the URL of a registry",
			resources:  harborYAML("Registry", "hub", "type: harbor, url: 'https://hub.example.org'"),
			wantOutput: `"https://[masked]@hub.example.com" -> "https://hub.example.org"`,
		},
		{
			name: "masks only the secret one of two settings",
			resources: harborYAML("Configuration", "settings",
				"settings: {session_timeout: {value: 5}, uaa_client_secret: {value: MARKED-2}}"),
			wantOutput: "~ settings.session_timeout: 60 -> 5\n" +
				"             ~ settings.uaa_client_secret: [masked] -> [masked]\n",
		},
		{
			name: "masks any setting that comes from a Secret",
			resources: harborYAML("Configuration", "settings",
				"settings: {robot_name_prefix: {valueFrom: {secretKeyRef: {name: values}}}}"),
			flags:      "--existing DIR/secret.yaml --default-creation-policy CreateOrAdopt",
			wantOutput: "~ settings.robot_name_prefix: [masked] -> [masked]",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := repoFiles{"git/harbor.yaml": shop + tt.resources, "secret.yaml": secret}

			exitCode, output := runInTempDir(t, files, "plan harbor DIR/git --url "+harbor.URL+" "+tt.flags)

			expectExitCode(t, exitCode, tt.wantExitCode, output)
			expectContains(t, output, tt.wantOutput)
			expectOmits(t, output, "MARKED")
		})
	}
}

// startShopHarbor starts a Harbor with a registry and the project shop, which has an image, the guest bob, a webhook
// and an immutable tag rule. Each secret in it contains the word MARKED.
func startShopHarbor(t *testing.T) *fakeharbor.Harbor {
	t.Helper()

	type object = fakeharbor.Object
	selector := func(decoration, pattern string) []any {
		return []any{object{"kind": "doublestar", "decoration": decoration, "pattern": pattern}}
	}

	harbor := fakeharbor.Start(t)
	harbor.Add("projects", object{"name": "shop", "project_id": 1.0, "metadata": object{"public": "false"}})
	harbor.Add("artifacts", object{"repository": "shop/app", "digest": "sha256:1"})
	harbor.Add("users", object{"username": "bob", "user_id": 2.0, "email": "bob@example.com", "realname": "bob"})
	harbor.Add("members", object{
		"project":     1.0,
		"role_id":     3.0, // Guest.
		"entity_type": "u",
		"entity_id":   2.0,
		"entity_name": "bob",
	})
	harbor.Add("tagrules", object{
		"project":         1.0,
		"tag_selectors":   selector("matches", "v*"),
		"scope_selectors": object{"repository": selector("repoMatches", "**")},
	})
	harbor.Add("webhooks", object{
		"project":     1.0,
		"name":        "chat",
		"enabled":     true,
		"event_types": []any{"PUSH_ARTIFACT"},
		"targets": []any{
			object{
				"type":           "http",
				"address":        "https://chat.example.com/hooks/MARKED",
				"auth_header":    "Bearer MARKED",
				"payload_format": "Default",
			},
		},
	})
	harbor.Add("registries", object{
		"name":       "hub",
		"type":       "harbor",
		"url":        "https://a:MARKED@hub.example.com",
		"credential": object{"type": "basic", "access_key": "MARKED"},
	})
	harbor.Change("configurations", func(o object) { o["uaa_client_secret"] = "MARKED" })
	return harbor
}
