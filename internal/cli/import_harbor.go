package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/importer"
)

const maxPassword = 64 << 10

// harborImportFlags are the flags of import harbor.
type harborImportFlags struct {
	importer.Options

	passwordStdin                         bool
	headersFile                           string
	caFile, connection, clusterConnection string
}

func (c *command) importHarborCommand() *cobra.Command {
	var f harborImportFlags
	cmd := &cobra.Command{
		Use:   "harbor --url URL",
		Short: "Write resources that adopt the configuration of a running Harbor",
		Args:  cobra.NoArgs,
		Long: "Prints the configuration of a running Harbor as resources, so that you can manage it from Git.\n" +
			"They have creationPolicy Adopt, deletionPolicy Orphan and no secret values.\n" +
			"Neither the command nor applying its output changes Harbor.\n" +
			"The password comes from $HARBOR_PASSWORD or --password-stdin.\n\n" +
			"Exit codes: 0 everything was imported, 2 the command failed or left something out.",
		Example: "  portcullis import harbor --url https://harbor.example.com --namespace registry > harbor.yaml",
		RunE:    c.run(func(ctx context.Context, _ []string) (int, error) { return c.importHarbor(ctx, f) }),
	}
	f.addConnectionFlags(cmd)
	flags := cmd.Flags()
	flags.StringVarP(&f.Namespace, "namespace", "n", "", "put the generated resources into this `NAMESPACE`")
	flags.StringSliceVar(&f.Projects, "project", nil,
		"import only this comma-separated `LIST` of projects, and the objects that they refer to")
	flags.StringVar(&f.connection, "connection", "",
		"use the existing HarborConnection `NAME` instead of generating a connection")
	flags.StringVar(&f.clusterConnection, "cluster-connection", "",
		"use the existing ClusterHarborConnection `NAME` instead of generating a connection")
	cmd.MarkFlagsMutuallyExclusive("connection", "cluster-connection")
	return cmd
}

// addConnectionFlags adds the flags that reach a Harbor.
func (f *harborImportFlags) addConnectionFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.URL, "url", "", "connect to the Harbor at this `URL` (default: $HARBOR_URL)")
	flags.StringVarP(&f.Username, "username", "u", "",
		"log in to Harbor as `NAME` (default: $HARBOR_USERNAME, then admin)")
	flags.BoolVar(&f.passwordStdin, "password-stdin", false, "read the password from standard input")
	flags.BoolVar(&f.Bearer, "bearer", false, "send the password as a bearer token, without a username")
	flags.StringVar(&f.headersFile, "headers-file", "",
		"send the HTTP headers in `FILE` with every request, such as for a proxy; one \"Name: value\" per line")
	flags.StringVar(&f.caFile, "ca-file", "", "trust the CA in this PEM `FILE` when verifying Harbor's certificate")
}

func (c *command) importHarbor(ctx context.Context, f harborImportFlags) (int, error) {
	options, err := c.harborImportOptions(f)
	if err != nil {
		return ExitFailure, err
	}
	result, err := importer.Import(ctx, options)
	if err != nil {
		return ExitFailure, err
	}
	result.Log(options, c.logf)
	if err := result.WriteYAML(c.Stdout); err != nil || len(result.Omitted) > 0 {
		return ExitFailure, err
	}
	return ExitOK, nil
}

func (c *command) harborImportOptions(f harborImportFlags) (importer.Options, error) {
	o := f.Options
	o.URL, o.Username = cmp.Or(
		o.URL,
		c.work.Variable("HARBOR_URL", ""),
	), cmp.Or(
		o.Username,
		c.work.Variable("HARBOR_USERNAME", "admin"),
	)
	switch {
	case o.URL == "":
		return o, errors.New("no Harbor to read; set --url or HARBOR_URL")
	case o.Namespace != "" && len(validation.IsDNS1123Label(o.Namespace)) > 0:
		return o, fmt.Errorf("invalid --namespace %q; use lower-case letters, digits and dashes", o.Namespace)
	case f.connection != "":
		o.Connection = &v1alpha1.HarborConnectionReference{Name: f.connection}
	case f.clusterConnection != "":
		o.Connection = &v1alpha1.HarborConnectionReference{
			Name: f.clusterConnection,
			Kind: v1alpha1.KindClusterHarborConnection,
		}
	}

	if f.headersFile != "" {
		headers, err := fs.ReadFile(c.DirFS(filepath.Dir(f.headersFile)), filepath.Base(f.headersFile))
		if err != nil {
			return o, fmt.Errorf("read --headers-file: %w", err)
		}
		o.Headers = string(headers)
	}
	if f.caFile != "" {
		bundle, err := fs.ReadFile(c.DirFS(filepath.Dir(f.caFile)), filepath.Base(f.caFile))
		if err != nil {
			return o, fmt.Errorf("read --ca-file: %w", err)
		}
		o.CABundle = strings.TrimPrefix(string(bundle), "\ufeff")
	}

	o.Password = c.work.Variable("HARBOR_PASSWORD", "")
	if f.passwordStdin {
		password, err := io.ReadAll(io.LimitReader(c.Stdin, maxPassword))
		if err != nil {
			return o, fmt.Errorf("read the password: %w", err)
		}
		o.Password = strings.TrimRight(strings.TrimPrefix(string(password), "\ufeff"), "\r\n")
	}
	if o.Password == "" {
		return o, errors.New("no password; set HARBOR_PASSWORD or use --password-stdin")
	}

	return o, nil
}
