package kind

import (
	"context"
	"fmt"
	"net/http"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// scannerChoice identifies a vulnerability scanner in the scanner endpoints of a project.
type scannerChoice struct {
	UUID string `json:"uuid"`
	Name string `json:"name,omitempty"`
}

// chooseScanner assigns a scanner to a project. The spec gives the scanner's name, but Harbor expects its UUID,
// so the name is looked up among the project's candidates. An unknown name gives a NotFound error that lists them.
func (p projects) chooseScanner(ctx context.Context, projectID, scannerName string) error {
	path := "/projects/" + projectID + "/scanner"
	candidates, err := harborclient.List[scannerChoice](ctx, p.harbor, path+"/candidates", nil)
	if err != nil {
		return err
	}

	available := make([]string, 0, len(candidates))
	for _, scanner := range candidates {
		if scanner.Name == scannerName {
			return p.harbor.Put(ctx, path, scannerChoice{UUID: scanner.UUID})
		}
		available = append(available, scanner.Name)
	}

	return &harborclient.Error{
		Method:  http.MethodPut,
		Path:    path,
		Class:   harborclient.NotFound,
		Message: fmt.Sprintf("spec.scanner: Harbor has no scanner %q; available: %q", scannerName, available),
	}
}
