// Package lint is the model that checks read and write: clusters with their entries, objects,
// owners, gaps and findings. Package fleet assembles it. Neither knows a product: the kinds come
// from Checkers.
package lint
