/** A service that accepts orders over HTTP, and books each exactly once in the background. */
package io.levee.examples.shop;
