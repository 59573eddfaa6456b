package enum ServerCount {
    /// A majority of two is both.
    package static let warningForTwo: String =
        "two servers tolerate no failure: the API stops when either does. Join a third, or remove one"
}
