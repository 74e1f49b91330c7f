// Package credentials has the table of credentials that no output may show.
package credentials

// Sign is a part of every secret in the table, and of nothing else.
const Sign = "zq81"

// Table returns a value as JSON for each way of writing a credential. No two have the same secret.
func Table() map[string]string {
	return map[string]string{
		"connection string":   `"app:zq81zq8a@tcp(db)/x"`,
		"token as a user":     `"https://zq81zq81zq81zq81zq8b@host/x"`,
		"signed URL":          `"https://host/x?sig=zq81zq8c"`,
		"ssh key":             `{"sshKey": "zq81zq8d"}`,
		"authorization":       `{"authorization": "zq81zq8e"}`,
		"PEM":                 `"-----BEGIN RSA PRIVATE KEY-----\nzq81zq8f\n-----END RSA PRIVATE KEY-----"`,
		"flag in a line":      `"serve --db-password zq81zq8g"`,
		"flag in a list":      `["--db-password", "zq81zq8h"]`,
		"Redis configuration": `"requirepass zq81zq8i"`,
		"blanks around =":     `"host=db password = zq81zq8j"`,
	}
}
