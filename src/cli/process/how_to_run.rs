//! Finds the command that starts this program. The program's name alone is enough if the shell finds the program in
//! `PATH`. Otherwise the command needs a path.

use std::env;
use std::ffi::OsStr;
use std::path::Path;

/// Returns the command with which the user can run this program from the current folder.
pub(crate) fn chat_command() -> String {
    let (Ok(mut program), Ok(working)) = (env::current_exe(), env::current_dir()) else {
        return "chat".to_owned();
    };
    // `chat-web` and the others lie beside `chat`, and lack its commands.
    if program
        .file_name()
        .is_some_and(|name| name.as_encoded_bytes().starts_with(b"chat-"))
        && program.with_file_name("chat").exists()
    {
        program.set_file_name("chat");
    }
    command_for(&program, &working, &env::var_os("PATH").unwrap_or_default())
}

fn command_for(program: &Path, working: &Path, path: &OsStr) -> String {
    let Some(name) = program.file_name() else {
        return program.display().to_string();
    };
    // Another program may have the same name: Debian's `ppp` also has a `chat`.
    let found = env::split_paths(path).find_map(|folder| folder.join(name).canonicalize().ok());
    if found.is_some() && found == program.canonicalize().ok() {
        return name.display().to_string();
    }
    let typed = match program.strip_prefix(working) {
        // The command needs `./`, because a shell looks for a name without a slash only in `PATH`.
        Ok(below) if below.components().count() == 1 => format!("./{}", below.display()),
        Ok(below) => below.display().to_string(),
        Err(_) => program.display().to_string(),
    };
    shell_word(&typed)
}

/// Puts a text into quotes if a shell would otherwise take it apart.
pub(crate) fn shell_word(text: &str) -> String {
    let is_plain = |c: char| c.is_alphanumeric() || "/._-+:".contains(c);
    if text.chars().all(is_plain) {
        text.to_owned()
    } else {
        format!("'{}'", text.replace('\'', r"'\''"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_uninstalled_program_is_shown_with_its_path() {
        let clone = tempfile::tempdir().unwrap();
        let folder = clone.path().join("target/release");
        std::fs::create_dir_all(&folder).unwrap();
        let program = folder.join("chat");
        std::fs::write(&program, "").unwrap();
        let call = |working: &Path, path: &Path| command_for(&program, working, path.as_os_str());
        let nowhere = Path::new("/nowhere");
        assert_eq!(call(clone.path(), nowhere), "target/release/chat");
        assert_eq!(call(&folder, nowhere), "./chat");
        assert_eq!(call(nowhere, nowhere), program.display().to_string());
        // If `PATH` has the program's folder, the name alone is enough.
        assert_eq!(call(clone.path(), &folder), "chat");
        // If `PATH` has another program with the same name, the command needs the path.
        let other = tempfile::tempdir().unwrap();
        std::fs::write(other.path().join("chat"), "").unwrap();
        assert_eq!(call(clone.path(), other.path()), "target/release/chat");
    }

    #[test]
    fn a_path_that_a_shell_would_take_apart_is_quoted() {
        let typed = command_for(
            Path::new("/it's here/chat"),
            Path::new("/"),
            OsStr::new("/nowhere"),
        );
        assert_eq!(typed, r"'it'\''s here/chat'");
    }
}
