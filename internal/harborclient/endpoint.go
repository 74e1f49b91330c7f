package harborclient

import "strings"

// Endpoint is a path without what tells one object from another, for metrics: /projects/:id/members/:id.
func Endpoint(at string) string {
	parts := strings.Split(at, "/")
	for i, part := range parts {
		switch {
		case part != "" && strings.Trim(part, "0123456789") == "":
			parts[i] = ":id"
		case i > 0 && parts[i-1] == "scanners" && part != "":
			parts[i] = ":scanner"
		case i > 0 && parts[i-1] == "projects" && part != "":
			parts[i] = ":project"
		case i > 0 && parts[i-1] == "repositories" && part != "":
			// The name of a repository may have slashes.
			if strings.HasSuffix(at, "/artifacts") && i < len(parts)-1 {
				return strings.Join(parts[:i], "/") + "/:repository/artifacts"
			}
			if len(parts) > i+2 && parts[len(parts)-2] == "artifacts" {
				return strings.Join(parts[:i], "/") + "/:repository/artifacts/:digest"
			}
			return strings.Join(parts[:i], "/") + "/:repository"
		}
	}
	return strings.Join(parts, "/")
}
