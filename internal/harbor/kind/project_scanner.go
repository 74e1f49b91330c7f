package kind

import (
	"context"
	"fmt"
	"net/http"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// scannerChoice is a scanner as a project sees it.
type scannerChoice struct {
	UUID string `json:"uuid"`
	Name string `json:"name,omitempty"`
}

// chooseScanner gives a project the scanner with a name.
func (p projects) chooseScanner(ctx context.Context, id, name string) error {
	at := "/projects/" + id + "/scanner"
	candidates, err := harborclient.List[scannerChoice](ctx, p.harbor, at+"/candidates", nil)
	if err != nil {
		return err
	}

	names := make([]string, 0, len(candidates))
	for _, c := range candidates {
		if c.Name == name {
			return p.harbor.Put(ctx, at, scannerChoice{UUID: c.UUID})
		}
		names = append(names, c.Name)
	}

	return &harborclient.Error{
		Method: http.MethodPut,
		Path:   at,
		Class:  harborclient.NotFound,
		Message: fmt.Sprintf(
			"spec.scanner: Harbor has no scanner %q; available: %q", name, names),
	}
}
