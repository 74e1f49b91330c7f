package once

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull"
)

const checkAddress = "check the address of the repository"

// remedyFor returns the advice for a chart that could not be downloaded. It is empty if no advice is known.
func (p *Puller) remedyFor(query chart.Query, err error) string {
	var remedies []string
	if remedy := remedyForCause(query, err); remedy != "" {
		remedies = append(remedies, remedy)
	}

	// A folder has charts by version. Only a registry can resolve a digest, or a tag such as latest.
	tagIsVersion := chart.IsVersion(strings.ReplaceAll(query.Tag, "_", "+"))
	namesDigest := query.Digest != "" || strings.HasPrefix(query.Version, "sha256:")
	namesVersion := !namesDigest && (query.Tag == "" || tagIsVersion)
	if namesVersion && !p.options.NoChartsFlag && !errors.Is(err, pull.ErrTooLarge) {
		remedies = append(remedies, "use --charts DIR")
	}

	return strings.Join(remedies, ", or ")
}

func remedyForCause(query chart.Query, err error) string {
	if status, ok := errors.AsType[pull.StatusError](err); ok {
		return remedyForStatus(query, status)
	}

	switch {
	case errors.Is(err, pull.ErrInsecureRedirect):
		return "have the server redirect to an https:// address"
	case errors.Is(err, pull.ErrPlainHTTP):
		return "use --plain-http"
	case errors.Is(err, pull.ErrPrivateRedirect):
		return "have the registry redirect to a host name"
	case errors.Is(err, pull.ErrDigest):
		return "have the repository's owner check the archive and rebuild the index"
	case errors.Is(err, pull.ErrNoChart):
		return `name a chart that was published with "helm push"`
	case errors.Is(err, pull.ErrAddress), errors.Is(err, pull.ErrMissing):
		return checkAddress
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return "add the server's CA to the system's trust store"
	case errors.As(err, new(*tls.CertificateVerificationError)):
		return "check the server's certificate"
	case errors.As(err, new(net.Error)):
		return "check the connection to the server"
	default:
		return ""
	}
}

func remedyForStatus(query chart.Query, status pull.StatusError) string {
	isDenied := status == http.StatusUnauthorized || status == http.StatusForbidden

	switch {
	case isDenied && strings.HasPrefix(query.Repository, pull.RegistryScheme):
		// Many registries also deny access to a chart that does not exist.
		return `check the chart's address and log in with "helm registry login HOST"`
	case isDenied:
		return `log in with "helm repo add NAME URL --username USER --force-update" ` +
			`(if "helm repo list" has the URL, use its NAME)`
	case status == http.StatusTooManyRequests || status >= http.StatusInternalServerError:
		return "try again later"
	default:
		return checkAddress
	}
}

// withRemedy names the flag that allows a refused download, for errors that are printed without separate advice.
func withRemedy(err error) error {
	if errors.Is(err, pull.ErrPlainHTTP) && !errors.Is(err, pull.ErrInsecureRedirect) {
		return fmt.Errorf("%w; use --plain-http", err)
	}
	return err
}
