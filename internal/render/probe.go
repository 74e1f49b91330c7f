package render

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
)

// Probe returns a digest of what the templates write for a request, with random values, the time
// and checksums held constant. Two requests have the same digest if the values in which they differ
// have no effect. It is cheaper than Render, since nothing is decoded.
func (p *Prepared) Probe(ctx context.Context, req Request) (string, error) {
	req = isolate(req)
	req.probe = true
	return interruptible(ctx, func() (string, error) {
		out, err := p.execute(ctx, req)
		if err != nil {
			return "", err
		}
		sum := sha256.New()
		for _, name := range slices.Sorted(maps.Keys(out.Files)) {
			_, _ = fmt.Fprintf(sum, "%q %d %s", name, len(out.Files[name]), out.Files[name])
		}
		for _, crd := range out.chart.CRDObjects() {
			_, _ = fmt.Fprintf(sum, "%q", crd.Filename)
		}
		_, _ = fmt.Fprint(sum, out.lookups)
		return hex.EncodeToString(sum.Sum(nil)), nil
	})
}
