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

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/importer"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxPasswordBytes limits how many bytes --password-stdin reads.
const maxPasswordBytes = 64 << 10

// harborImportFlags are the flags of import harbor.
type harborImportFlags struct {
	importer.Options

	passwordStdin     bool
	headersFile       string
	caFile            string
	connection        string
	clusterConnection string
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

// addConnectionFlags adds the flags for logging in to Harbor, which import harbor and plan harbor share.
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

// connectionReference returns the existing connection that the flags name, or nil if the import generates one.
func (f *harborImportFlags) connectionReference() *v1alpha1.HarborConnectionReference {
	switch {
	case f.connection != "":
		return &v1alpha1.HarborConnectionReference{Name: f.connection}
	case f.clusterConnection != "":
		return &v1alpha1.HarborConnectionReference{
			Name: f.clusterConnection,
			Kind: v1alpha1.KindClusterHarborConnection,
		}
	default:
		return nil
	}
}

func (c *command) importHarbor(ctx context.Context, flags harborImportFlags) (int, error) {
	options, err := c.harborImportOptions(flags)
	if err != nil {
		return ExitFailure, err
	}

	step, stopProgress := c.showProgress("importing projects")
	options.Progress = step
	result, err := importer.Import(ctx, options)
	stopProgress()
	if err != nil {
		return ExitFailure, err
	}

	result.Log(options, c.logf)
	if err := result.WriteYAML(c.Stdout); err != nil {
		return ExitFailure, err
	}
	if len(result.Omitted) > 0 {
		return ExitFailure, nil // The log has named the omitted objects.
	}
	return ExitOK, nil
}

// harborImportOptions completes the flags from the environment, and reads the files that they name.
func (c *command) harborImportOptions(flags harborImportFlags) (importer.Options, error) {
	options := flags.Options
	options.URL = cmp.Or(flags.URL, c.work.Variable("HARBOR_URL", ""))
	options.Username = cmp.Or(flags.Username, c.work.Variable("HARBOR_USERNAME", "admin"))
	options.Connection = flags.connectionReference()

	if options.URL == "" {
		return options, errors.New("no Harbor to read; set --url or HARBOR_URL")
	}
	if options.Namespace != "" {
		if err := validateNamespaceFlag(options.Namespace); err != nil {
			return options, err
		}
	}

	var err error
	options.Headers, err = c.readFileFlag("--headers-file", flags.headersFile)
	if err != nil {
		return options, err
	}

	caBundle, err := c.readFileFlag("--ca-file", flags.caFile)
	if err != nil {
		return options, err
	}
	options.CABundle = strings.TrimPrefix(caBundle, values.ByteOrderMark)

	options.Password, err = c.readHarborPassword(flags.passwordStdin)
	return options, err
}

// readFileFlag returns the content of the file that a flag names, or "" if the flag is not set.
func (c *command) readFileFlag(flag, file string) (string, error) {
	if file == "" {
		return "", nil
	}

	content, err := fs.ReadFile(c.DirFS(filepath.Dir(file)), filepath.Base(file))
	if err != nil {
		return "", fmt.Errorf("read %s: %w", flag, err)
	}
	return string(content), nil
}

// readHarborPassword never takes the password from an argument, which other users could see in the list of processes.
func (c *command) readHarborPassword(fromStdin bool) (string, error) {
	password := c.work.Variable("HARBOR_PASSWORD", "")
	if fromStdin {
		input, err := io.ReadAll(io.LimitReader(c.Stdin, maxPasswordBytes))
		if err != nil {
			return "", fmt.Errorf("read the password: %w", err)
		}
		password = strings.TrimRight(strings.TrimPrefix(string(input), values.ByteOrderMark), "\r\n")
	}

	if password == "" {
		return "", errors.New("no password; set HARBOR_PASSWORD or use --password-stdin")
	}
	return password, nil
}
