// Package offline runs the admission logic of the GitLab kinds over files, and plans Secrets and upgrades from them.
// It also turns a Helm release into a GitLabCore. It needs the build tag bridge.
package offline
