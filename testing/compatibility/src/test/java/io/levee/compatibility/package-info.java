/** Helpers shared by the checks of the compatibility gate; see testing/compatibility/README.md. */
package io.levee.compatibility;
