package rules_test

import "testing"

func TestBaseURLNamesHarborItself(t *testing.T) {
	const use = "warning spec.baseURL ~ use "

	expect(t, "HarborConnection", "{baseURL: '@'}", map[string]string{
		"https://h/api/v2.0":                       use + `"https://h"; if that edit is refused`,
		"https://h//api/v2.0/":                     use + `"https://h"`,
		"https://h:8443/registry/api/v2.0/ping":    use + `"https://h:8443/registry"`,
		"https://h/harbor/projects/3/repositories": use + `"https://h"`,
		"https://h/harbor/harbor/projects":         use + `"https://h/harbor"`,
		"https://h/account/sign-in":                use + `"https://h"`,

		"https://h":                    "",
		"https://h:8443/registry":      "",
		"https://h/harbor":             "",
		"https://harbor/projects":      "",
		"https://h/harbor/projects-eu": "",

		"https://admin:secret@h/api/v2.0": "error spec.baseURL",
	})
}
