// The noun-first spelling of the commands that begin with a verb, such as "node drain".
#pragma once

#include <string>
#include <vector>

namespace twinsite::cli {

/// With UNFINISHED, the last word is still being typed.
std::vector<std::string> without_aliases(std::vector<std::string> words, bool unfinished);

/// The verbs that may follow NOUN as aliases. For "": the nouns that have only such verbs.
std::vector<std::string> alias_words(const std::string& noun);
/// Lines for the help of NOUN.
std::string aliases_help(const std::string& noun);

// If WORDS begin with a noun that has only aliases, and no verb of its own follows. Otherwise "".

/// Provided that they ask for help.
std::string noun_help(const std::vector<std::string>& words);
std::string noun_misuse(const std::vector<std::string>& words);

} // namespace twinsite::cli
