require('./simulate.cjs').simulate('win32')
