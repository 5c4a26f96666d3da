/**
 * The lexer and parser that are generated from {@code Shell.g4}. They do not depend on the code
 * that runs statements.
 */
package io.levee.shell.grammar;
