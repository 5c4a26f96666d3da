/** What campaigns do to files, file systems and processes. It does not depend on the store. */
package io.levee.faults.system;
