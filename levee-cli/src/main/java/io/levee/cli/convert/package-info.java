/** The command that changes a store's index. */
package io.levee.cli.convert;
