package render

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
)

// Probe returns a digest of the chart's output for a request. Callers use it to find out whether a value has any
// effect: if two requests have the same digest, the values in which they differ do not affect the output.
//
// Random values, the time and checksums are held constant. Probe is cheaper than Render, because it does not
// decode the output.
func (p *Prepared) Probe(ctx context.Context, req Request) (string, error) {
	req = isolate(req) // Templates can modify their values, so they get a copy.
	req.probe = true

	return interruptible(ctx, func() (string, error) {
		rendered, err := p.execute(ctx, req)
		if err != nil {
			return "", err
		}
		return hashOutput(rendered), nil
	})
}

// hashOutput hashes the rendered files, the names of the CRD files and the lookups that the templates made.
// Write errors are ignored, because writing to a hash never fails.
func hashOutput(rendered output) string {
	hash := sha256.New()

	for _, name := range slices.Sorted(maps.Keys(rendered.Files)) {
		text := rendered.Files[name]
		_, _ = fmt.Fprintf(hash, "%q %d %s", name, len(text), text)
	}

	// CRD files are not templated, so values can only switch them on or off with their subchart.
	for _, crd := range rendered.chart.CRDObjects() {
		_, _ = fmt.Fprintf(hash, "%q", crd.Filename)
	}
	_, _ = fmt.Fprint(hash, rendered.lookups)

	return hex.EncodeToString(hash.Sum(nil))
}
