//! The interface through which a client asks which of the user's tokens a server may get.

/// A server that has greeted the client.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Server {
    /// The address that the client has dialed.
    pub address: String,
    /// The chat's key and, during a rotation, its previous key. Empty if the server has proved none.
    pub keys: Vec<String>,
}

/// The tokens of this project's own programs. A keyring takes the place of the methods for tokens in [`crate::Seek`].
pub trait Keyring: Send {
    /// Returns the saved token of the server's chat. The client asks this until it has had a session.
    fn saved_token(&self, server: &Server) -> Option<String>;

    /// Returns whether the token may go to the server, whose operator could use it to impersonate the user.
    fn may_send(&self, token: &str, server: &Server) -> bool;

    /// Returns whether this address has proved its chat before, so that a server without a proof is somebody else.
    fn expects_proof(&self, address: &str) -> bool;

    /// Notes that the server has issued the token.
    fn issued(&self, token: &str, server: &Server);
}
