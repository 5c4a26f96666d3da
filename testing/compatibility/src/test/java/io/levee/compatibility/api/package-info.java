/** Compares the public Java API with signature-only stubs of the baseline. */
package io.levee.compatibility.api;
