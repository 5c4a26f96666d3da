/**
 * Helpers shared by the three checks of the compatibility gate; see
 * docs/internals/compatibility.md.
 */
package io.levee.compatibility;
