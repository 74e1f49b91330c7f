package release

import "github.com/portcullis-operator/portcullis/internal/finding"

// ConfigWarning returns the first warning of a code about the configuration, or nil. Checked is false if the pass made no check.
func (p *Pass) ConfigWarning(code finding.Code) (found *finding.Fault, checked bool) {
	if p.warnings == nil {
		return nil, false
	}
	for _, f := range p.warnings.config {
		if f.Code == code {
			return &f, true
		}
	}
	return nil, true
}
