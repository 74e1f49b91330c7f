package floors

import "fmt"

// separation forbids the packages below from to import those below to, other than those below except.
type separation struct {
	from, to, except []string
	why              string
}

func separations() []separation {
	return []separation{
		{
			from: []string{
				"internal/lint", "internal/gitops", "internal/repo", "internal/chartcheck", "internal/render", "internal/chart",
				"internal/policy", "internal/runtime", "internal/kube", "internal/values", "internal/finding",
			},
			to: []string{"internal/gitlab", "internal/harbor", "internal/harborclient"},
			// These know GitLab's chart, whatever installs it, and no kind of the operator.
			except: []string{"internal/gitlab/binding", "internal/gitlab/removal", "internal/gitlab/settings"},
			why:    "the checker and the shared base know neither operator",
		},
		{
			from:   []string{"internal/repo"},
			to:     []string{"internal/chart", "internal/chartcheck", "internal/render", "internal/gitops"},
			except: []string{"internal/gitops/applicationset"}, // It generates resources and opens no chart.
			why:    "repo knows files and positions, not charts",
		},
		{
			from: []string{"internal/gitops"}, to: []string{"internal/repo"},
			except: []string{"internal/repo/argosource", "internal/repo/build", "internal/repo/remote"}, // Sources, post-renderers and URLs.
			why:    "gitops knows releases, not line numbers",
		},
	}
}

// crossings reports the imports that go down but cross from one product into another.
func crossings(packages []source) []string {
	var found []string
	for _, s := range separations() {
		for _, p := range packages {
			for _, name := range p.inside {
				if within(p.path, s.from) && within(name, s.to) && !within(name, s.except) {
					found = append(found, fmt.Sprintf("%s may not import %s: %s", p.path, name, s.why))
				}
			}
		}
	}
	return found
}
