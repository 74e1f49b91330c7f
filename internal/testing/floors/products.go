package floors

import "fmt"

// separation forbids some imports. Each path stands for a package and everything below it.
type separation struct {
	from   []string // The importers.
	to     []string // What they may not import.
	except []string // What they may import all the same.
	why    string   // The rule in words, for the failure message.
}

// separations lists the rules that keep the two operators and the checker apart.
func separations() []separation {
	return []separation{
		{
			from: []string{"internal/gitlab", "internal/harbor", "internal/harborclient", "internal/controller"},
			to:   []string{"internal/lint", "internal/gitops", "internal/repo"},
			why:  "the operators import nothing of the checker",
		},
		{
			from: []string{
				"internal/lint",
				"internal/gitops",
				"internal/repo",
				"internal/chartcheck",
				"internal/render",
				"internal/chart",
				"internal/policy",
				"internal/runtime",
				"internal/kube",
				"internal/values",
				"internal/finding",
				"internal/gitlabchart",
			},
			to:  []string{"internal/gitlab", "internal/harbor", "internal/harborclient"},
			why: "the checker and the shared base know neither operator",
		},
		{
			from: []string{"internal/repo"},
			to:   []string{"internal/chart", "internal/chartcheck", "internal/render", "internal/gitops"},
			why:  "repo knows files and positions, not charts",
		},
		{
			from: []string{"internal/gitops"},
			to:   []string{"internal/repo"},
			// Generators, sources, post-renderers and URLs.
			except: []string{
				"internal/repo/applicationset",
				"internal/repo/argosource",
				"internal/repo/build",
				"internal/repo/remote",
			},
			why: "gitops knows releases, not line numbers",
		},
		{
			from: []string{"internal/lint/checks", "internal/lint/changechecks"},
			to:   []string{"internal/lint/fleet", "internal/lint/config"},
			why:  "a check reads the model in internal/lint, however that was assembled",
		},
	}
}

// crossings reports the imports that go down but cross from one product into another.
func crossings(packages []source) []string {
	var found []string
	for _, rule := range separations() {
		for _, p := range packages {
			for _, name := range p.inside {
				if within(p.path, rule.from) && within(name, rule.to) && !within(name, rule.except) {
					found = append(found, fmt.Sprintf("%s may not import %s: %s", p.path, name, rule.why))
				}
			}
		}
	}
	return found
}
