/** The commands that administer a replicated store. They need no Ratis class to compile or load. */
package io.levee.cli.cluster;
