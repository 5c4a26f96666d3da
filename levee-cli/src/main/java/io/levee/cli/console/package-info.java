/** What all commands share at the terminal: exit statuses, error lines, progress and prompts. */
@Internal
package io.levee.cli.console;

import io.levee.store.Internal;
