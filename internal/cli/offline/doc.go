// Package offline lets the CLI work with the operator's GitLab resources in files, without a cluster.
//
//   - Checker runs the same checks as the admission webhook. It looks up Secrets, ConfigMaps and other referenced
//     objects among the files.
//   - Planner shows which Secrets the operator would generate, and how an upgrade would change an instance.
//   - Checker.Import converts an existing Helm release of GitLab into a GitLabCore that adopts the release.
//
// The package needs the build tag "bridge".
package offline
